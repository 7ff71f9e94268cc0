package io.millrace.server.console;

import io.millrace.values.hash.Hashing;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The console's files and libraries on the class path. Each is read when it is first asked for, and then kept. Thread-safe. */
final class ConsoleFiles {
    static final String PAGE = "index.html";
    private static final String OWN = "/io/millrace/console/";
    private static final int MAX_PATH_CHARS = 200;
    /** No segment can be empty, begin with a dot or hold an escape, so no path leads out, and a file has one name. */
    private static final Pattern PATH = Pattern.compile("(?:[\\w-]+/)*[\\w-]+(?:\\.[\\w-]+)*\\.(\\w+)");
    private static final Pattern LIBRARY = Pattern.compile("lib/([\\w-]+)/(.+\\.(?:js|css))");
    private static final Pattern IMPORT_MAP = Pattern.compile("<script type=\"importmap\">(.*?)</script>",
            Pattern.DOTALL);
    private static final Map<String, String> TYPES = Map.of("html", "text/html; charset=UTF-8", "js",
            "text/javascript; charset=UTF-8", "css", "text/css; charset=UTF-8", "svg", "image/svg+xml");

    private final Map<String, ConsoleAnswer> known = new ConcurrentHashMap<>();

    /** @param path below /ui/, as it was sent */
    Optional<ConsoleAnswer> find(String path) {
        Matcher name = PATH.matcher(path);
        String type = path.length() <= MAX_PATH_CHARS && name.matches() ? TYPES.get(name.group(1)) : null;
        if (type == null) {
            return Optional.empty();
        }
        return Optional.ofNullable(known.get(path)).or(() -> load(path).map(bytes -> {
            ConsoleAnswer file = new ConsoleAnswer(200,
                    Map.of("Content-Type", type, "Cache-Control", "no-cache", "ETag",
                            '"' + sha256(bytes) + '"'),
                    bytes);
            known.put(path, file);
            return file;
        }));
    }

    /** The source by which a content policy allows the page's import map, which is its only inline script. */
    static String importMapSource(byte[] page) {
        Matcher map = IMPORT_MAP.matcher(new String(page, StandardCharsets.UTF_8));
        if (!map.find()) {
            throw new IllegalStateException(PAGE + " has no import map");
        }
        // A browser reads every line end as a line feed, also in a checkout that has others.
        return "'sha256-" + sha256(map.group(1).replace("\r\n", "\n").getBytes(StandardCharsets.UTF_8)) + "'";
    }

    /** Of the WebJar of this name on the class path. */
    static Optional<String> libraryVersion(String name) {
        try (InputStream in = ConsoleFiles.class
                .getResourceAsStream("/META-INF/maven/org.webjars.npm/" + name + "/pom.properties")) {
            Properties properties = new Properties();
            if (in != null) {
                properties.load(in);
            }
            return Optional.ofNullable(properties.getProperty("version"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Optional<byte[]> load(String path) {
        Matcher library = LIBRARY.matcher(path);
        if (!library.matches()) {
            return read(OWN + path);
        }
        return libraryVersion(library.group(1)).flatMap(
                version -> read(
                        "/META-INF/resources/webjars/" + library.group(1) + "/" + version + "/" + library.group(2)));
    }

    private static Optional<byte[]> read(String resource) {
        try (InputStream in = ConsoleFiles.class.getResourceAsStream(resource)) {
            return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String sha256(byte[] bytes) {
        return Base64.getEncoder().encodeToString(Hashing.algorithm("SHA-256").digest(bytes));
    }
}
