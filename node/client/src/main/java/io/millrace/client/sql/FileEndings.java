package io.millrace.client.sql;

import io.millrace.api.http.ResponseCompression;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What the name of a file says about its content. */
final class FileEndings {
    private static final Map<String, ResponseCompression> METHODS = Map.of("gz", ResponseCompression.GZIP, "gzip",
            ResponseCompression.GZIP,
            "deflate", ResponseCompression.DEFLATE, "zst", ResponseCompression.ZSTD, "zstd", ResponseCompression.ZSTD,
            "lz4", ResponseCompression.LZ4, "br", ResponseCompression.BROTLI, "brotli", ResponseCompression.BROTLI);
    private static final Set<String> UNSUPPORTED_METHODS = Set.of("xz", "lzma", "bz2", "snappy");
    private static final Map<String, String> FORMATS = Map.ofEntries(Map.entry("csv", "CSV"),
            Map.entry("tsv", "TabSeparated"),
            Map.entry("json", "JSON"), Map.entry("jsonl", "JSONEachRow"), Map.entry("ndjson", "JSONEachRow"),
            Map.entry("parquet", "Parquet"),
            Map.entry("orc", "ORC"), Map.entry("arrow", "Arrow"), Map.entry("avro", "Avro"),
            Map.entry("native", "Native"),
            Map.entry("bin", "RowBinary"), Map.entry("md", "Markdown"), Map.entry("xml", "XML"));

    private FileEndings() {}

    /** @param asked a method, or {@code auto} */
    static ResponseCompression compression(String name, String asked) {
        boolean isByName = asked.equals("auto");
        String method = isByName ? extension(name) : asked;
        if (isByName ? UNSUPPORTED_METHODS.contains(method) : !METHODS.containsKey(method) && !method.equals("none")) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Compression method '" + method + "' is not supported. Use gzip, deflate, zstd, lz4, br or none");
        }
        return METHODS.getOrDefault(method, ResponseCompression.NONE);
    }

    private static String extension(String name) {
        int dot = name.lastIndexOf('.');
        return dot < 0 ? "" : name.substring(dot + 1).toLowerCase(Locale.ROOT);
    }

    /** The format that the name asks for: CSV for {@code a.csv.gz}. */
    static Optional<String> format(String name) {
        String plain = METHODS.containsKey(extension(name)) ? name.substring(0, name.lastIndexOf('.')) : name;
        return Optional.ofNullable(FORMATS.get(extension(plain)));
    }
}
