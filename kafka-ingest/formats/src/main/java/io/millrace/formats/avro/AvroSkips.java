package io.millrace.formats.avro;

import io.millrace.formats.avro.AvroType.Kind;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Compiles the steps that skip values which no column takes. For one schema, owned by one thread. */
final class AvroSkips {
    private final IdentityHashMap<AvroType, AvroStep> known = new IdentityHashMap<>();

    AvroStep of(AvroType type) {
        return switch (type.kind) {
            case NULL -> _ -> {};
            case BOOLEAN -> AvroCursor::readBoolean;
            case INT, LONG, ENUM -> AvroCursor::readLong;
            case FLOAT -> in -> in.take(Float.BYTES);
            case DOUBLE -> in -> in.take(Double.BYTES);
            case FIXED -> in -> in.take(type.sizeBytes);
            case BYTES, STRING -> in -> in.take(in.readLength());
            case ARRAY, MAP, UNION, RECORD -> known.computeIfAbsent(type, Composite::new);
        };
    }

    /** Compiled at its first value, because it may contain itself. */
    private final class Composite implements AvroStep {
        private final AvroType type;
        private @Nullable AvroStep content;

        Composite(AvroType type) {
            this.type = type;
        }

        @Override
        public void read(AvroCursor in) {
            if (content == null) {
                content = contentOf(type);
            }
            in.enter();
            content.read(in);
            in.leave();
        }
    }

    private AvroStep contentOf(AvroType type) {
        if (type.kind == Kind.UNION) {
            return AvroStep.union(type.inner.stream().map(this::of).toList());
        }
        if (type.kind == Kind.RECORD) {
            return AvroStep.sequence(type.inner.stream().filter(field -> !field.isEmpty).map(this::of).toList());
        }
        boolean areEmpty = type.kind == Kind.ARRAY && type.element().isEmpty;
        AvroStep item = type.kind == Kind.ARRAY ? of(type.element())
                : AvroStep.sequence(List.of(of(new AvroType(Kind.STRING)), of(type.element())));
        return in -> {
            for (int count = in.readItemCount(areEmpty); count > 0; count = in.readItemCount(areEmpty)) {
                for (int i = 0; i < count && !areEmpty; i++) {
                    item.read(in);
                }
            }
        };
    }
}
