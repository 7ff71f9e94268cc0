package io.millrace.formats.compression;

import io.millrace.values.allowance.Allowance;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorInputStream;
import org.tukaani.xz.ArrayCache;
import org.tukaani.xz.BasicArrayCache;
import org.tukaani.xz.XZInputStream;

/** The content of xz and bzip2 data. Several streams may follow each other, as parallel compressors write them; nothing else may. */
public final class ArchiveStreams {
    /** A header can ask for a dictionary of gigabytes. {@code xz -9} needs 65 MiB, which a heap of 512 MiB allows. */
    private static final int MAX_XZ_KIB = (int) (Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 6) >> 10);
    /** Each block of an Avro file needs a dictionary of megabytes, so they are used again. */
    private static final ArrayCache DICTIONARIES = new BasicArrayCache() {
        @Override
        public byte[] getByteArray(int size, boolean fillWithZeros) {
            return Allowance.leaving(_ -> 0, () -> {
                Allowance.ask(size);
                return super.getByteArray(size, fillWithZeros);
            });
        }
    };

    private ArchiveStreams() {}

    public static InputStream xz(InputStream in) throws IOException {
        return new XZInputStream(new BufferedInputStream(in), MAX_XZ_KIB, DICTIONARIES);
    }

    public static InputStream bzip2(InputStream in) throws IOException {
        return new BZip2CompressorInputStream(new BufferedInputStream(in), true);
    }
}
