package io.millrace.formats.avro;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.RegisteredSchema;

/** Rows that each begin with the id of their schema in a registry. */
final class ConfluentRows implements AvroRows {
    private static final int KEPT_SCHEMAS = 64;

    private final AvroColumns columns;
    private final ExternalSchemas.Registry registry;
    private final AvroCursor in = new AvroCursor();
    private final int[] ids = new int[KEPT_SCHEMAS];
    private final AvroStep[] steps = new AvroStep[KEPT_SCHEMAS];
    /** The next place to fill; when all are full, the oldest. */
    private int next;

    ConfluentRows(AvroColumns columns, ExternalSchemas.Registry registry) {
        this.columns = columns;
        this.registry = registry;
    }

    @Override
    public int begin(byte[] b, int p, int end) {
        columns.resetGrowth();
        return p;
    }

    @Override
    public int readRow(byte[] b, int p, int end, boolean mayContinue) {
        if (p == end) {
            return END;
        }
        if (b[p] != 0) {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA,
                    "Invalid magic byte before the AvroConfluent schema id: expected 0, found " + (b[p] & 0xff), p);
        }
        if (end - p <= Integer.BYTES) {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA, "The data ends inside the AvroConfluent schema id", end);
        }
        in.open(b, p + 1, end);
        int id = Integer.reverseBytes((int) in.readLittleEndian(Integer.BYTES));
        try {
            columns.countValue();
            stepOf(id).read(in);
        } catch (ParseFailure e) {
            throw e.with("(schema id " + id + ", byte " + (in.position - p) + ")");
        }
        return in.position;
    }

    private AvroStep stepOf(int id) {
        for (int i = 0; i < KEPT_SCHEMAS && steps[i] != null; i++) {
            if (ids[i] == id) {
                return steps[i];
            }
        }
        AvroStep step = compile(registry.fetch(id));
        ids[next] = id;
        steps[next] = step;
        next = (next + 1) % KEPT_SCHEMAS;
        return step;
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
