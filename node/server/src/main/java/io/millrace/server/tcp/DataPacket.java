package io.millrace.server.tcp;

import io.millrace.formats.input.NativeColumns;
import io.millrace.server.wire.NativeFrames;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.ByteFeed;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.state.StateType;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A block from a client.
 *
 * @param table the name of an external table, or empty
 */
record DataPacket(String table, Block block) {
    private static final int MAX_COLUMNS = 100_000;
    private static final int OVERFLOW_FIELD = 1;
    private static final int BUCKET_FIELD = 2;
    /** No setting or zone changes how binary values are read. */
    private static final FormatSettings SETTINGS = FormatSettings.defaults(ZoneOffset.UTC);

    boolean isEndMark() {
        return block.columns().isEmpty();
    }

    /** Reads what follows the packet's kind. */
    static DataPacket read(PacketInput in, int revision, boolean isCompressed) {
        String table = in.readName();
        PacketInput body = isCompressed ? new PacketInput(new ByteFeed(NativeFrames.reader(in.feed()))) : in;
        Block block = Allowance.leaving(Block::sizeBytes, () -> readBlock(body, revision));
        if (isCompressed && body.feed().available() > 0) {
            throw incorrect("is shorter than its compressed frame");
        }
        return new DataPacket(table, block);
    }

    private static Block readBlock(PacketInput in, int revision) {
        skipBlockInfo(in);
        int columnCount = in.readCount(MAX_COLUMNS, "columns");
        int rowCount = in.readCount(Integer.MAX_VALUE, "rows");
        if (columnCount == 0 && rowCount > 0) {
            throw incorrect("has " + rowCount + " rows but no columns");
        }
        ReadContext context = new ReadContext(SETTINGS);
        Map<String, Field> fields = new LinkedHashMap<>();
        List<Column> columns = new ArrayList<>();
        for (int i = 0; i < columnCount; i++) {
            String name = in.readText();
            String typeText = in.readText();
            DataType type = DataTypes.parse(typeText);
            if (name.isEmpty() || fields.put(name, new Field(name, type)) != null) {
                throw incorrect("has an empty or repeated column name: '" + name + "'");
            }
            if (revision >= Revisions.CUSTOM_SERIALIZATION && in.readByte() != 0) {
                throw incorrect("has a custom serialization for column " + name);
            }
            try {
                columns.add(Allowance.leaving(Column::sizeBytes, () -> rowCount == 0 ? type.newBuilder(0).build()
                        : reassembled(type,
                                NativeColumns.read(context, in.feed(), StateType.inNative(type, typeText), rowCount))));
            } catch (ParseFailure e) {
                throw e.with("in column " + name).toUser();
            }
        }
        return new Block(new Schema(List.copyOf(fields.values())), columns, rowCount);
    }

    /** Clients may repeat dictionary entries, and leave any value under a NULL. Columns of the server have neither. */
    private static Column reassembled(DataType type, Column sent) {
        if (type.innerTypes().isEmpty()) {
            return sent;
        }
        ColumnBuilder builder = type.newBuilder(sent.rowCount());
        for (int row = 0; row < sent.rowCount(); row++) {
            builder.appendFrom(sent, row);
        }
        return builder.build();
    }

    private static void skipBlockInfo(PacketInput in) {
        for (int field = in.readByte(); field != 0; field = in.readByte()) {
            switch (field) {
                case OVERFLOW_FIELD -> in.skip(1);
                case BUCKET_FIELD -> in.skip(Integer.BYTES);
                default -> throw incorrect("has the unknown field " + field);
            }
        }
    }

    private static UserException incorrect(String what) {
        return new UserException(ErrorCode.INCORRECT_DATA, "A block from the client " + what);
    }
}
