package io.millrace.client.folder;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigFiles;
import io.millrace.api.configfile.ConfigNode;
import io.millrace.api.terminal.UsageException;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * A folder of CREATE statements on this machine.
 *
 * @param name identifies it in a cluster
 * @param database for names without one; empty for the user's usual one
 * @param variables with the values of the command line and the environment above those of {@link #SETTINGS_FILE}
 */
public record LocalFolder(Path directory, String name, String database, Map<String, String> variables) {
    static final String SETTINGS_FILE = "millrace.yaml";
    /** The directories of {@code millrace test}, whose SQL declares nothing. */
    public static final String TESTS = "tests";
    public static final String FIXTURES = "fixtures";

    private static final String ENVIRONMENT_PREFIX = "MILLRACE_VAR_";
    private static final Set<String> KEYS = Set.of("name", "database", "variables");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)}");

    public LocalFolder {
        variables = Map.copyOf(variables);
    }

    /** Without the values, which may be passwords. */
    @Override
    public String toString() {
        return directory.toString();
    }

    /**
     * @param assignments each is {@code NAME=VALUE}
     * @throws UsageException if there is no such folder, or its settings are wrong
     */
    public static LocalFolder open(Path directory, List<String> assignments, Map<String, String> environment)
            throws IOException {
        Path file = directory.resolve(SETTINGS_FILE);
        if (!Files.isRegularFile(file)) {
            throw new UsageException(!Files.isDirectory(directory)
                    ? directory + " is no folder. millrace pull makes one of a running pipeline"
                    : "The folder needs a name, by which a cluster knows what it has made. Write the line 'name: "
                            + usualName(directory) + "' into " + file);
        }
        ConfigNode settings = settingsIn(file);
        Map<String, String> variables = new HashMap<>();
        settings.section("variables").children().forEach(variable -> variables.put(variable.name(), variable.text()));
        environment.forEach((key, value) -> {
            if (key.startsWith(ENVIRONMENT_PREFIX)) {
                variables.put(key.substring(ENVIRONMENT_PREFIX.length()), value);
            }
        });
        for (String assignment : assignments) {
            if (!assignment.matches("(?s)\\w+=.*")) {
                throw new UsageException("--var takes NAME=VALUE, as in --var brokers=kafka:9092");
            }
            variables.put(assignment.substring(0, assignment.indexOf('=')),
                    assignment.substring(assignment.indexOf('=') + 1));
        }
        UnaryOperator<String> filled = key -> VARIABLE.matcher(settings.value(key).orElse(""))
                .replaceAll(found -> Matcher.quoteReplacement(
                        Optional.ofNullable(variables.get(found.group(1)))
                                .orElseThrow(() -> new UsageException(
                                        file + ": the variable " + found.group(1) + " has no value"))));
        if (filled.apply("name").isBlank()) {
            throw new UsageException(file + " needs a line such as 'name: " + usualName(directory) + "'");
        }
        return new LocalFolder(directory, filled.apply("name"), filled.apply("database"), variables);
    }

    private static ConfigNode settingsIn(Path file) throws IOException {
        ConfigNode settings;
        try {
            settings = ConfigFiles.ofYaml(textOf(file));
        } catch (YAMLException | ConfigException e) {
            throw new UsageException(file + " is not valid: " + e.getMessage(), e);
        }
        settings.children()
                .stream()
                .map(ConfigNode::name)
                .filter(key -> !KEYS.contains(key))
                .findFirst()
                .ifPresent(key -> {
                    throw new UsageException(
                            file + " has the key " + key + ". Its keys are name, database and variables");
                });
        return settings;
    }

    /** Makes the directory a folder with this name, unless it is one. */
    public static void create(Path directory, String name) throws IOException {
        Files.createDirectories(directory);
        if (!Files.exists(directory.resolve(SETTINGS_FILE))) {
            Files.writeString(directory.resolve(SETTINGS_FILE),
                    "# A cluster knows by this name what the folder has made. Keep it when the folder moves.\nname: "
                            + (name.matches("[\\w-]+") ? name : "'" + name.replace("'", "''") + "'") + "\n");
        }
    }

    public static String usualName(Path directory) {
        return String.valueOf(directory.toAbsolutePath().normalize().getFileName());
    }

    /** Returns a name for a file that every system takes, and that stays inside its directory. */
    public static String fileName(String name) {
        return name.replaceAll("[^\\p{L}\\p{N}_-]", "_");
    }

    /** Returns the texts of the files with statements, by their paths inside the folder. */
    SortedMap<String, String> files() throws IOException {
        SortedMap<String, String> texts = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory, FileVisitOption.FOLLOW_LINKS)) {
            for (Path file : all.filter(each -> isSql(each) && !Files.isDirectory(each)).toList()) {
                String path = directory.relativize(file).toString().replace(File.separatorChar, '/');
                if (!path.matches("(?s)(" + TESTS + "|" + FIXTURES + ")/.*|(.*/)?\\..*")) {
                    texts.put(path, textOf(file));
                }
            }
        }
        return texts;
    }

    public static boolean isSql(Path file) {
        return file.toString().toLowerCase(Locale.ROOT).endsWith(".sql");
    }

    /** Reads a file in UTF-8, or in UTF-16 with a byte order mark. Line ends become {@code \\n}, so that a checkout on Windows is no change. */
    public static String textOf(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        boolean isUtf16 = bytes.length > 1 && Set.of("fffe", "feff").contains(HexFormat.of().formatHex(bytes, 0, 2));
        try {
            return (isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8).newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString()
                    .replaceFirst("^\\uFEFF", "")
                    .replaceAll("\r\n?", "\n");
        } catch (CharacterCodingException e) {
            String lenient = new String(bytes, StandardCharsets.UTF_8);
            String before = lenient.substring(0, Math.max(0, lenient.indexOf('\uFFFD')));
            throw new IOException(file + ":" + (before.chars().filter(c -> c == '\n').count() + 1) + ":"
                    + (before.length() - before.lastIndexOf('\n'))
                    + ": the file is not in UTF-8. Save it in that encoding", e);
        }
    }
}
