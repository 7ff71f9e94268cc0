package io.millrace.formats.orc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.millrace.formats.columnar.ColumnarBytes;
import io.millrace.formats.columnar.ColumnarCodec;
import io.millrace.formats.columnar.ColumnarField;
import io.millrace.formats.columnar.ColumnarFile;
import io.millrace.formats.columnar.ColumnarKind;
import io.millrace.formats.columnar.FieldOutline;
import io.millrace.formats.columnar.InputSection;
import io.millrace.formats.columnar.UnpackBudget;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.orc.OrcProto;

/** Reads the stripes of a file. Owned by one thread. */
public final class OrcFile implements ColumnarFile {
    static final String MAGIC = "ORC";
    static final int MAX_CHUNK_BYTES = (1 << 23) - 1;
    private static final int DEFAULT_CHUNK_BYTES = 256 << 10;
    /** Two bytes of metadata can become an object of about a hundred. */
    private static final long HEAP_PER_METADATA_BYTE = 64;

    private record StreamKey(int column, OrcProto.Stream.Kind kind) {}

    final UnpackBudget budget;
    private final InputSection data;
    private final ZoneRules readerZone;
    private final Map<StreamKey, InputSection> streams = new HashMap<>();
    private final List<OrcCursor> openCursors = new ArrayList<>();
    private OrcProto.Footer footer = OrcProto.Footer.getDefaultInstance();
    private OrcProto.StripeFooter stripeFooter = OrcProto.StripeFooter.getDefaultInstance();
    private ColumnarCodec codec = ColumnarCodec.NONE;
    private byte[] scratch = {};
    private List<OrcField> fields = List.of();
    private int typeCount;
    private long footerHeldBytes;
    private long stripesEnd;
    private int stripe = -1;

    /** @param readerZone the zone of timestamps that have none */
    public OrcFile(InputSection data, ZoneRules readerZone) {
        this.budget = data.budget();
        this.data = data;
        this.readerZone = readerZone;
    }

    @Override
    public List<? extends FieldOutline> readOutline() {
        readFooter();
        return fields;
    }

    @Override
    public int nextBatch() {
        if (stripe < 0) {
            readFooter();
        }
        ColumnarBytes.require(openCursors.stream().noneMatch(OrcCursor::hasUnreadData),
                "a column has more data than its rows need");
        openCursors.clear();
        streams.clear();
        budget.release(budget.heldBytes() - footerHeldBytes);
        stripe++;
        return stripe == footer.getStripesCount() ? -1 : openStripe(footer.getStripes(stripe));
    }

    private int openStripe(OrcProto.StripeInformation info) {
        ColumnarBytes.require(info.getOffset() >= stripesEnd, "two stripes overlap");
        InputSection body = data.slice(info.getOffset(), info.getIndexLength() + info.getDataLength());
        long bodyEnd = info.getOffset() + body.sizeBytes();
        stripeFooter = parse(OrcProto.StripeFooter.parser(), bodyEnd, info.getFooterLength());
        stripesEnd = bodyEnd + info.getFooterLength();
        for (OrcProto.Stream stream : stripeFooter.getStreamsList()) {
            InputSection bytes = body.skip(stream.getLength());
            if (stream.hasKind()) { // false for a kind that the library does not know
                streams.put(new StreamKey(stream.getColumn(), stream.getKind()), bytes);
            }
        }
        return ColumnarBytes.upTo(Integer.MAX_VALUE, info.getNumberOfRows(), "the number of rows");
    }

    private void readFooter() {
        long last = data.sizeBytes() - 1;
        ColumnarBytes.require(last > MAGIC.length() && hasMagicAt(0), "it does not begin with ORC");
        long footerEnd = last - (data.read(last, 1).get() & 0xFF);
        ColumnarBytes.require(hasMagicAt(last - MAGIC.length()) || isEarlyPostScript(footerEnd, last),
                "it does not end with ORC. The file may be cut off");
        OrcProto.PostScript script = parse(OrcProto.PostScript.parser(), footerEnd, last - footerEnd);
        if (script.getVersionCount() > 0 && script.getVersion(0) != 0) {
            throw ColumnarBytes.unsupported("File version " + script.getVersion(0));
        }
        codec = codecOf(script.getCompression());
        if (codec != ColumnarCodec.NONE) {
            long chunkBytes = script.hasCompressionBlockSize() ? script.getCompressionBlockSize() : DEFAULT_CHUNK_BYTES;
            scratch = new byte[budget
                    .reserve(ColumnarBytes.upTo(MAX_CHUNK_BYTES + 1, chunkBytes, "the size of a chunk"))];
        }
        footer = parse(OrcProto.Footer.parser(), footerEnd - script.getFooterLength(), script.getFooterLength());
        if (footer.hasEncryption()) {
            throw ColumnarBytes.unsupported("Encryption");
        }
        ColumnarBytes.require(
                footer.getStripesList().stream().mapToLong(OrcProto.StripeInformation::getNumberOfRows).sum() == footer
                        .getNumberOfRows(),
                "the stripes and the file have different numbers of rows");
        OrcField root = field("", 0, 0);
        ColumnarBytes.require(root.kind() == ColumnarKind.RECORD, "the rows are not structs");
        fields = root.children();
        footerHeldBytes = budget.heldBytes();
    }

    /** Hive 0.11 wrote no magic into the postscript. All of it is validated, so that the end of a truncated file is not taken for one. */
    private boolean isEarlyPostScript(long from, long end) {
        if (from < MAGIC.length()) {
            return false;
        }
        try {
            OrcProto.PostScript script = OrcProto.PostScript.parseFrom(data.read(from, end - from));
            return script.getFooterLength() > 0 && script.getFooterLength() < from && !script.hasMagic()
                    && script.hasCompression() && script.getUnknownFields().isEmpty();
        } catch (InvalidProtocolBufferException _) {
            return false;
        }
    }

    private boolean hasMagicAt(long offset) {
        return MAGIC.contentEquals(StandardCharsets.ISO_8859_1.decode(data.read(offset, MAGIC.length())));
    }

    static ColumnarCodec codecOf(OrcProto.CompressionKind kind) {
        return switch (kind) {
            case NONE -> ColumnarCodec.NONE;
            case ZLIB -> ColumnarCodec.DEFLATE;
            case SNAPPY -> ColumnarCodec.SNAPPY;
            case LZ4 -> ColumnarCodec.LZ4_BLOCK;
            case ZSTD -> ColumnarCodec.ZSTD;
            case BROTLI -> ColumnarCodec.BROTLI;
            case LZO -> throw ColumnarCodec.lzo();
        };
    }

    private <T> T parse(Parser<T> parser, long from, long length) {
        byte[] bytes = open(data.slice(from, length)).copyRest();
        budget.reserve(HEAP_PER_METADATA_BYTE * bytes.length);
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new UserException(ErrorCode.INCORRECT_DATA, "Invalid data: cannot parse the metadata at byte " + from,
                    e);
        }
    }

    private OrcField field(String name, int column, int depth) {
        ColumnarBytes.upTo(ColumnarBytes.MAX_DEPTH, depth, "the depth of a type");
        ColumnarBytes.require(column == typeCount++ && column < footer.getTypesCount(), "the types do not form a tree");
        OrcProto.Type type = footer.getTypes(column);
        int childCount = switch (type.getKind()) {
            case LIST -> 1;
            case MAP -> 2;
            case STRUCT -> type.getFieldNamesCount();
            case UNION -> type.getSubtypesCount();
            default -> 0;
        };
        ColumnarBytes.require(type.getSubtypesCount() == childCount, "a type has a wrong number of inner types");
        boolean isMap = type.getKind() == OrcProto.Type.Kind.MAP;
        List<String> names = isMap ? List.of("key", "value") : type.getFieldNamesList();
        List<OrcField> children = new ArrayList<>();
        for (int i = 0; i < childCount; i++) {
            children.add(field(i < names.size() ? names.get(i) : name, type.getSubtypes(i), depth + 1));
        }
        return new OrcField(this, column, name, type.getKind(), OrcField.kindOf(type), OrcField.scaleOf(type),
                isMap ? List.of(OrcField.mapEntry(this, children)) : children);
    }

    OrcProto.Type type(int column) {
        return footer.getTypes(column);
    }

    OrcCursor openCursor(OrcField field) {
        openCursors.add(new OrcCursor(field));
        return openCursors.getLast();
    }

    /** Empty if the current stripe has no such stream. */
    OrcStream openStream(int column, OrcProto.Stream.Kind kind) {
        return open(streams.getOrDefault(new StreamKey(column, kind), data.slice(0, 0)));
    }

    private OrcStream open(InputSection bytes) {
        return new OrcStream(bytes.slice(0, bytes.sizeBytes()), codec, scratch);
    }

    OrcProto.ColumnEncoding encoding(int column) {
        ColumnarBytes.require(column < stripeFooter.getColumnsCount(), "a column has no encoding");
        return stripeFooter.getColumns(column);
    }

    /** For the timestamps of the current stripe that have no zone. */
    OrcTimestamps localTimestamps() {
        return new OrcTimestamps(stripeFooter.getWriterTimezone(), readerZone);
    }

    @Override
    public List<? extends ColumnarField> fields() {
        return fields;
    }

    @Override
    public String place() {
        return stripe < 0 ? "ORC footer" : "ORC stripe " + (stripe + 1);
    }
}
