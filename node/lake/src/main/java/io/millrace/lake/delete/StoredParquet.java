package io.millrace.lake.delete;

import io.millrace.formats.columnar.ColumnarField;
import io.millrace.formats.columnar.InputSection;
import io.millrace.formats.columnar.PlacedBytes;
import io.millrace.formats.columnar.UnpackBudget;
import io.millrace.formats.parquet.ParquetFile;
import io.millrace.lake.place.LakeFiles;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.apache.iceberg.ContentFile;

/** Gives the reader of one Parquet file its bytes, with one request for many pages of a column. Owned by one thread. */
final class StoredParquet implements PlacedBytes {
    private static final int PIECE_BYTES = 4 << 20;
    private static final int MOST_PIECES = 8;

    private record Piece(long start, byte[] bytes) {
        boolean has(long position, int length) {
            return start <= position && position + length <= start + bytes.length;
        }
    }

    private final LakeFiles files;
    private final String location;
    /** The last piece of each range that is being read, by the end of that range. */
    private final Map<Long, Piece> pieces = new HashMap<>();

    private StoredParquet(LakeFiles files, String location) {
        this.files = files;
        this.location = location;
    }

    /** Returns a reader that stands before the first row group. */
    static ParquetFile open(LakeFiles files, ContentFile<?> file) {
        return new ParquetFile(
                InputSection.of(new StoredParquet(files, file.location()), file.fileSizeInBytes(), new UnpackBudget()),
                true);
    }

    /** @throws UserException INCORRECT_DATA (117) if the file lacks it */
    static ColumnarField field(ParquetFile parquet, int id, ContentFile<?> file) {
        return parquet.fieldWithId(id)
                .orElseThrow(() -> new UserException(ErrorCode.INCORRECT_DATA,
                        "The file " + file.location() + " of the Iceberg table has no column with the id " + id));
    }

    @Override
    public void read(long position, byte[] into) {
        read(position, into, position + into.length);
    }

    @Override
    public void read(long position, byte[] into, long expectedEnd) {
        if (into.length == 0) {
            return;
        }
        Piece piece = pieces.get(expectedEnd);
        if (piece == null || !piece.has(position, into.length)) {
            if (piece == null && pieces.size() >= MOST_PIECES) {
                pieces.remove(Collections.min(pieces.keySet()));
            }
            piece = new Piece(position, files.read(location, position,
                    (int) Math.max(into.length, Math.min(PIECE_BYTES, expectedEnd - position))));
            pieces.put(expectedEnd, piece);
        }
        System.arraycopy(piece.bytes(), (int) (position - piece.start()), into, 0, into.length);
    }
}
