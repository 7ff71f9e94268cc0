package io.millrace.formats.avro;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.RegisteredSchema;
import io.millrace.values.text.SchemaId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Rows that each begin with the id of their schema in a registry, or one row whose id is in a header of its Kafka message. */
public final class ConfluentRows implements AvroRows {
    private static final int KEPT_SCHEMAS = 64;

    /** What the bytes of an id mean in one topic. */
    @SuppressWarnings("ArrayRecordComponent") // never changed, and compared by content
    private record Known(byte[] bytes, String topic, SchemaId id, RegisteredSchema schema, AvroStep step) {}

    private final AvroColumns columns;
    private final ExternalSchemas.Registry registry;
    private final AvroCursor in = new AvroCursor();
    /** The oldest first. */
    private final List<Known> known = new ArrayList<>();
    private String topic = "";
    private byte @Nullable [] idInHeader;
    private boolean hasRow;

    public ConfluentRows(AvroColumns columns, ExternalSchemas.Registry registry) {
        this.columns = columns;
        this.registry = registry;
    }

    /** @param schemaId the header's value, if the messages that follow have their id there */
    public void nextIsFrom(String nextTopic, byte @Nullable [] schemaId) {
        topic = nextTopic;
        idInHeader = schemaId;
    }

    @Override
    public int begin(byte[] b, int p, int end) {
        columns.resetGrowth();
        hasRow = false;
        return p;
    }

    @Override
    public int readRow(byte[] b, int p, int end, boolean mayContinue) {
        if (idInHeader != null) {
            return readOnlyRow(idInHeader, b, p, end);
        }
        if (p == end) {
            return END;
        }
        int idBytes = SchemaId.sizeBytes(b[p]);
        if (idBytes == 0) {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA,
                    "Invalid magic byte before the AvroConfluent schema id: expected 0 or 1, found " + (b[p] & 0xff),
                    p);
        }
        if (end - p < idBytes) {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA, "The data ends inside the AvroConfluent schema id", end);
        }
        in.open(b, p + idBytes, end);
        return read(find(b, p, p + idBytes), p);
    }

    /** The row may have no bytes at all. */
    private int readOnlyRow(byte[] id, byte[] b, int p, int end) {
        if (hasRow) {
            if (p < end) {
                throw new ParseFailure(ErrorCode.INCORRECT_DATA,
                        (end - p) + " bytes are left after the row. With the header "
                                + SchemaId.HEADER + ", a message is one row and does not start with a schema id",
                        p);
            }
            return END;
        }
        if (id.length == 0 || id.length != SchemaId.sizeBytes(id[0])) {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA, "The header " + SchemaId.HEADER + " has " + id.length
                    + " bytes, but must be 0 and an id of 4 bytes, or 1 and a GUID of 16", p);
        }
        hasRow = true;
        in.open(b, p, end);
        return read(find(id, 0, id.length), p);
    }

    private int read(Known schema, int rowStart) {
        try {
            columns.countValue();
            schema.step().read(in);
        } catch (ParseFailure e) {
            throw e.with("(" + schema.id() + ", byte " + (in.position - rowStart) + ")");
        }
        return in.position;
    }

    private Known find(byte[] b, int from, int to) {
        for (int i = known.size() - 1; i >= 0; i--) {
            Known each = known.get(i);
            if (Arrays.equals(each.bytes(), 0, each.bytes().length, b, from, to) && each.topic().equals(topic)) {
                return each;
            }
        }
        return learn(Arrays.copyOfRange(b, from, to));
    }

    private Known learn(byte[] bytes) {
        SchemaId id = SchemaId.read(bytes, 0, topic);
        RegisteredSchema schema = registry.fetch(id);
        // A pattern may find more topics than are kept here, all with one schema.
        AvroStep step = known.stream()
                .filter(each -> each.schema().equals(schema))
                .map(Known::step)
                .findAny()
                .orElseGet(() -> compile(schema));
        if (known.size() == KEPT_SCHEMAS) {
            known.removeFirst();
        }
        known.add(new Known(bytes, topic, id, schema, step));
        return known.getLast();
    }

    /** A schema that does not fit is kept too: a topic may be full of its messages. */
    private AvroStep compile(RegisteredSchema schema) {
        if (!schema.type().equals("AVRO")) {
            return AvroStep.failing(ErrorCode.INCORRECT_DATA, "The schema is " + schema.type() + ", not Avro");
        }
        try {
            return columns.compile(schema.text(), schema.references().values()).row();
        } catch (UserException e) {
            return AvroStep.failing(e.code(), e.getMessage());
        }
    }
}
