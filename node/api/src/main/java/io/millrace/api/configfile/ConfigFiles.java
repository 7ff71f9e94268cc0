package io.millrace.api.configfile;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.xml.parsers.ParserConfigurationException;
import org.xml.sax.SAXException;
import org.xml.sax.SAXParseException;
import org.yaml.snakeyaml.composer.ComposerException;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * Reads the main file, then every {@code .xml .yaml .yml} file of {@code conf.d/} and {@code config.d/} beside it in order of
 * name, each overriding the earlier ones. The lowest priority has the users file that the main one names, as ClickHouse's does, with
 * those of {@code users.d/} beside it.
 */
public final class ConfigFiles {
    /** Where ClickHouse looks for substitutes unless {@code include_from} names a file. */
    private static final Path SUBSTITUTES = Path.of("/etc/metrika.xml");

    /** A set, since some files are read more than once. */
    private final Set<String> warnings;

    private ConfigFiles(Set<String> warnings) {
        this.warnings = warnings;
    }

    /** @throws ConfigException when a file cannot be read or parsed; says which and where */
    public static ConfigNode load(Path main) {
        return load(main, SUBSTITUTES);
    }

    /** The same, and adds a warning to {@code warnings} for each thing in the files that has no effect. */
    public static ConfigNode load(Path main, Set<String> warnings) {
        return new ConfigFiles(warnings).readAll(main, SUBSTITUTES);
    }

    /** @param usual the file of substitutes when none is named; it is read only when a substitute is needed */
    public static ConfigNode load(Path main, Path usual) {
        return new ConfigFiles(new HashSet<>()).readAll(main, usual);
    }

    private ConfigNode readAll(Path main, Path usual) {
        Function<String, Optional<ConfigNode>> included = substitutes(main, usual);
        ConfigNode merged = overlaid(main, List.of("conf.d", "config.d"), included);
        String users = Optional.ofNullable(merged.at("user_directories.users_xml.path"))
                .or(() -> merged.value("users_config"))
                .orElse("");
        return users.isEmpty()
                ? merged
                : overlaid(beside(main, users), List.of("users.d"), included).mergedWith(merged);
    }

    private ConfigNode overlaid(Path first, List<String> overlays,
            Function<String, Optional<ConfigNode>> included) {
        ConfigNode merged = read(first, included).withoutMarks();
        for (String overlay : overlays) {
            Path dir = beside(first, overlay);
            if (Files.isDirectory(dir)) {
                for (Path file : configFilesIn(dir)) {
                    merged = merged.mergedWith(read(file, included));
                }
            }
        }
        return merged;
    }

    private Function<String, Optional<ConfigNode>> substitutes(Path main, Path usual) {
        Function<String, Optional<ConfigNode>> none = name -> Optional.empty();
        // This first pass only finds include_from; missing substitutes are reported by the second pass.
        Function<String, Optional<ConfigNode>> any = name -> Optional.of(ConfigNode.empty(name));
        Optional<Path> named = read(main, any).value("include_from").map(p -> beside(main, p));
        return named.isPresent()
                ? read(named.get(), none)::child
                : name -> Files.exists(usual) ? read(usual, none).child(name) : Optional.empty();
    }

    private static Path beside(Path file, String name) {
        return file.toAbsolutePath().resolveSibling(name);
    }

    /** One YAML text, without overlays and substitutes. */
    public static ConfigNode ofYaml(String text) {
        return YamlText.read(text, "clickhouse", new Attributes(Path.of("config.yaml"), _ -> Optional.empty()),
                _ -> {});
    }

    /** A file that holds one value, without the end of its last line, which editors and {@code echo} add. */
    public static String textOf(Path file) throws IOException {
        return Files.readString(file).replaceFirst("\\R$", "");
    }

    /** An empty configuration: every key has its default. */
    public static ConfigNode empty() {
        return ConfigNode.empty("clickhouse");
    }

    private static List<Path> configFilesIn(Path dir) {
        try (Stream<Path> files = Files.list(dir)) {
            return files.filter(f -> isXml(f) || isYaml(f)).sorted().toList();
        } catch (IOException e) {
            throw new ConfigException("Cannot list " + dir + ": " + e.getMessage(), e);
        }
    }

    private static boolean isXml(Path file) {
        return file.toString().toLowerCase(Locale.ROOT).endsWith(".xml");
    }

    private static boolean isYaml(Path file) {
        String name = file.toString().toLowerCase(Locale.ROOT);
        return name.endsWith(".yaml") || name.endsWith(".yml");
    }

    /** The parser's message about an entity quotes the text after the ampersand, which may be part of a password. */
    private static String withoutText(SAXParseException e) {
        String message = String.valueOf(e.getMessage());
        return message.contains("entity") ? "write & as &amp;" : message;
    }

    /** The exception's message has the whole line, which may hold a password. */
    private static String withoutText(MarkedYAMLException e) {
        // Without a context the error is an undefined alias, and its problem text would quote the alias.
        return e instanceof ComposerException && e.getContext() == null
                ? "a value that begins with * or & must be in quotes"
                : String.valueOf(e.getProblem());
    }

    /** The file of the SQL client, without others beside it. Throws as {@link #load(Path)}. */
    public static ConfigNode loadOfClient(Path file) {
        return new ConfigFiles(new HashSet<>()).read(file, "config", _ -> Optional.empty());
    }

    private ConfigNode read(Path file, Function<String, Optional<ConfigNode>> included) {
        return read(file, "clickhouse", included);
    }

    private ConfigNode read(Path file, String rootName, Function<String, Optional<ConfigNode>> included) {
        if (!Files.exists(file)) {
            throw new ConfigException("Configuration file " + file + " does not exist");
        }
        if (Files.isDirectory(file)) {
            throw new ConfigException("Configuration file " + file + " is a directory; name the file in it");
        }
        if (!Files.isReadable(file)) {
            throw new ConfigException("Configuration file " + file + " may not be read by this process's user");
        }
        try {
            // if the file's ending does not give the format, its first character does
            boolean isXml = isXml(file) || !isYaml(file) && Files.readString(file).stripLeading().startsWith("<");
            return isXml ? XmlText.read(file, rootName, included)
                    : YamlText.read(Files.readString(file), rootName,
                            new Attributes(file, included), warnings::add);
        } catch (CharacterCodingException e) {
            throw new ConfigException("Configuration file " + file + " cannot be parsed: it is not valid UTF-8", e);
        } catch (SAXParseException e) {
            throw new ConfigException("Configuration file " + file + " cannot be parsed: line " + e.getLineNumber()
                    + ": " + withoutText(e));
        } catch (MarkedYAMLException e) {
            throw new ConfigException("Configuration file " + file + " cannot be parsed: line "
                    + (e.getProblemMark().getLine() + 1) + ": " + withoutText(e));
        } catch (IOException | YAMLException | SAXException | ParserConfigurationException e) {
            throw new ConfigException("Configuration file " + file + " cannot be parsed: " + e.getMessage(), e);
        }
    }
}
