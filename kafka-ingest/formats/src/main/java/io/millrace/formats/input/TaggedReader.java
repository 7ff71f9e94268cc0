package io.millrace.formats.input;

import io.millrace.formats.tagged.BsonRows;
import io.millrace.formats.tagged.MsgPackRows;
import io.millrace.formats.tagged.TaggedRows;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Schema;

/** MsgPack and BSONEachRow. */
final class TaggedReader extends BinaryRowReader {
    private final TaggedRows rows;

    private TaggedReader(Schema schema, FormatSettings settings, TaggedRows rows) {
        super(schema, settings);
        this.rows = rows;
    }

    static TaggedReader msgPack(Schema schema, FormatSettings settings) {
        return new TaggedReader(schema, settings, new MsgPackRows(schema, settings));
    }

    static TaggedReader bson(Schema schema, FormatSettings settings) {
        ColumnNames names = new ColumnNames(schema, settings);
        return new TaggedReader(schema, settings, new BsonRows(schema, settings, name -> {
            int column = names.find(name);
            if (column == ColumnNames.AMBIGUOUS) {
                throw ColumnNames.ambiguous(name, 0).toUser();
            }
            return column;
        }));
    }

    @Override
    void bind(BlockBuilder target) {
        super.bind(target);
        for (int i = 0; i < fields.size(); i++) {
            rows.bind(i, target.column(i));
        }
    }

    @Override
    int readRow(byte[] b, int p, int end, long rowNumber) {
        if (p == end) {
            return NO_ROW;
        }
        rowEnd = rows.open(b, p, end);
        int next = rows.read();
        for (int i = 0; i < fields.size(); i++) {
            if (!rows.isGiven(i)) {
                fields.appendAbsent(i, p);
            }
        }
        return next;
    }
}
