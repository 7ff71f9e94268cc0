package io.millrace.storage.sst;

import io.millrace.coordination.failure.CorruptionException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Where the blocks after the data begin. They lie one after another, and the last ends at the footer. */
public record SstFooter(long indexOffset, long propertiesOffset, long metaindexOffset) {
    public static final int BYTES = SstTable.FOOTER_BYTES_BEFORE_VERSION + Integer.BYTES + Long.BYTES;

    /**
     * @param end the last bytes of the file
     * @throws CorruptionException when they are not those of a part's file of that size
     */
    public static SstFooter read(byte[] end, long fileBytes) {
        if (end.length < BYTES) {
            throw new CorruptionException("its " + end.length + " last bytes are too few for a footer");
        }
        ByteBuffer in = ByteBuffer.wrap(end, end.length - BYTES, BYTES).slice().order(ByteOrder.LITTLE_ENDIAN);
        if (in.getLong(BYTES - Long.BYTES) != SstTable.MAGIC
                || in.getInt(SstTable.FOOTER_BYTES_BEFORE_VERSION) != SstTable.FORMAT_VERSION || in.get() != 1) {
            throw new CorruptionException("it does not end with the footer of a part's file");
        }
        long metaindex = SstPairs.varint(in);
        long metaindexEnd = metaindex + SstPairs.varint(in) + SstTable.TRAILER_BYTES;
        long index = SstPairs.varint(in);
        long indexEnd = index + SstPairs.varint(in) + SstTable.TRAILER_BYTES;
        boolean isPadded = in.position() <= SstTable.FOOTER_BYTES_BEFORE_VERSION;
        while (isPadded && in.position() < SstTable.FOOTER_BYTES_BEFORE_VERSION) {
            isPadded = in.get() == 0;
        }
        if (!isPadded || index < 0 || index >= indexEnd || indexEnd >= metaindex || metaindex >= metaindexEnd
                || metaindexEnd != fileBytes - BYTES) {
            throw new CorruptionException("its footer does not fit a file of " + fileBytes + " bytes");
        }
        return new SstFooter(index, indexEnd, metaindex);
    }
}
