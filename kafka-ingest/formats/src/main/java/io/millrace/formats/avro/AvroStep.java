package io.millrace.formats.avro;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ParseFailure;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads one value of a writer schema, and appends it to the columns that want it. */
interface AvroStep {
    void read(AvroCursor in);

    static AvroStep sequence(List<AvroStep> steps) {
        AvroStep[] all = steps.toArray(AvroStep[]::new);
        return all.length == 1 ? all[0] : in -> {
            for (AvroStep step : all) {
                step.read(in);
            }
        };
    }

    /** Like {@link #sequence}, but a failure names its field. */
    static AvroStep fields(List<String> names, List<AvroStep> steps) {
        AvroStep[] all = steps.toArray(AvroStep[]::new);
        return in -> {
            for (int i = 0; i < all.length; i++) {
                try {
                    all[i].read(in);
                } catch (ParseFailure e) {
                    throw e.with("(in field " + names.get(i) + ")");
                }
            }
        };
    }

    static AvroStep union(List<AvroStep> branches) {
        AvroStep[] all = branches.toArray(AvroStep[]::new);
        return in -> all[in.readIndex(all.length, "union")].read(in);
    }

    /** A step that fails when it runs, for a mismatch that is an error only if such a value occurs. */
    static AvroStep failing(ErrorCode code, @Nullable String message) {
        return in -> {
            throw new ParseFailure(code, String.valueOf(message), in.position);
        };
    }
}
