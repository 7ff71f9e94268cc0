package io.millrace.client.sql;

import io.millrace.api.http.ResponseCompression;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** What the name of a file says about its content. */
final class FileEndings {
    private static final Map<String, ResponseCompression> METHODS = Map.of("gz", ResponseCompression.GZIP, "gzip",
            ResponseCompression.GZIP,
            "deflate", ResponseCompression.DEFLATE, "zst", ResponseCompression.ZSTD, "zstd", ResponseCompression.ZSTD,
            "lz4", ResponseCompression.LZ4, "br", ResponseCompression.BROTLI, "brotli", ResponseCompression.BROTLI);
    /** Compressions that a node reads but this client cannot write, with their Content-Encoding. */
    private static final Map<String, String> READ_ONLY = Map.of("xz", "xz", "lzma", "xz", "bz2", "bz2", "bzip2", "bz2");
    private static final String UNSUPPORTED = "snappy";
    private static final Map<String, String> FORMATS = Map.ofEntries(Map.entry("csv", "CSV"),
            Map.entry("tsv", "TabSeparated"),
            Map.entry("json", "JSON"), Map.entry("jsonl", "JSONEachRow"), Map.entry("ndjson", "JSONEachRow"),
            Map.entry("parquet", "Parquet"),
            Map.entry("orc", "ORC"), Map.entry("arrow", "Arrow"), Map.entry("avro", "Avro"),
            Map.entry("native", "Native"),
            Map.entry("bin", "RowBinary"), Map.entry("md", "Markdown"), Map.entry("xml", "XML"));

    private FileEndings() {}

    /**
     * For a file that is written.
     *
     * @param asked a method, or {@code auto}
     */
    static ResponseCompression compression(String name, String asked) {
        return writable(method(name, asked), "gzip, deflate, zstd, lz4, br or none");
    }

    /** The Content-Encoding of a file that is read. */
    static String encoding(String name, String asked) {
        String method = method(name, asked);
        String readOnly = READ_ONLY.get(method);
        return readOnly != null ? readOnly : writable(method, "gzip, deflate, zstd, lz4, br, xz, bz2 or none").token();
    }

    private static String method(String name, String asked) {
        return !asked.equals("auto") ? asked : isCompressed(name) ? extension(name) : "none";
    }

    private static ResponseCompression writable(String method, String known) {
        if (!METHODS.containsKey(method) && !method.equals("none")) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Compression method '" + method + "' is not supported. Use " + known);
        }
        return METHODS.getOrDefault(method, ResponseCompression.NONE);
    }

    private static boolean isCompressed(String name) {
        String ending = extension(name);
        return METHODS.containsKey(ending) || READ_ONLY.containsKey(ending) || ending.equals(UNSUPPORTED);
    }

    private static String extension(String name) {
        int dot = name.lastIndexOf('.');
        return dot < 0 ? "" : name.substring(dot + 1).toLowerCase(Locale.ROOT);
    }

    /** The format that the name asks for: CSV for {@code a.csv.gz}. */
    static Optional<String> format(String name) {
        String plain = isCompressed(name) ? name.substring(0, name.lastIndexOf('.')) : name;
        return Optional.ofNullable(FORMATS.get(extension(plain)));
    }
}
