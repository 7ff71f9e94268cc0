package io.millrace.client.sql;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigFiles;
import io.millrace.api.configfile.ConfigNode;
import io.millrace.api.terminal.UsageException;
import io.millrace.sql.settings.KnownSettings;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Values for options that the command line does not give, by the option's name. */
final class ClientDefaults {
    static final String SCHEME = "clickhouse:";
    private static final Pattern ADDRESS = Pattern.compile(SCHEME
            + "(?://(?:(?<user>[^:@/?]*)(?::(?<password>[^@/?]*))?@)?"
            + "(?<host>[\\w.-]*|\\[[\\p{XDigit}:.]+])(?::(?<port>\\d+))?)?(?:/(?<database>[^@/?]*))?(?:\\?(?<secure>s|secure))?");
    private static final Set<String> KEYS = Set.of("host", "port", "user", "password", "database", "format", "secure",
            "ca-certificate",
            "client-certificate", "client-key", "accept-invalid-certificate", "compression", "pager", "history_file");

    private static final Map<String, String> OF_OPENSSL = Map.of("openSSL.client.caConfig", "ca-certificate",
            "openSSL.client.certificateFile", "client-certificate", "openSSL.client.privateKeyFile", "client-key");

    private ClientDefaults() {}

    /** A connection string wins over --config-file, and that over the environment. */
    static Map<String, String> of(SqlArguments line, Map<String, String> environment) {
        Map<String, String> values = new HashMap<>();
        Map.of("host", "CLICKHOUSE_HOST", "user", "CLICKHOUSE_USER")
                .forEach((option, variable) -> Optional.ofNullable(environment.get(variable))
                        .filter(value -> !value.isEmpty())
                        .ifPresent(value -> values.put(option, value)));
        if (line.has("config-file")) {
            addFile(Path.of(line.all("config-file").getLast()).toAbsolutePath().normalize(), values);
        }
        line.words().stream().filter(word -> word.startsWith(SCHEME)).forEach(word -> addAddress(word, values));
        if (line.has("password-file")) {
            values.remove("password");
        }
        if (line.has("jwt") || line.has("jwt-file")) {
            values.keySet().removeAll(Set.of("user", "password"));
        }
        if (!line.has("secure") && (line.has("no-secure") || !ClientSwitches.isOn(values, "secure"))) {
            values.keySet()
                    .removeAll(Set.of("secure", "ca-certificate", "accept-invalid-certificate", "client-certificate",
                            "client-key"));
        }
        return values;
    }

    private static void addFile(Path file, Map<String, String> values) {
        try {
            ConfigFiles.loadOfClient(file).children().forEach(key -> addKey(key.name(), key, values));
        } catch (ConfigException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    private static void addKey(String path, ConfigNode key, Map<String, String> values) {
        if (!key.children().isEmpty()) {
            key.children().forEach(child -> addKey(path + "." + child.name(), child, values));
        } else if (OF_OPENSSL.containsKey(path)) {
            values.put(OF_OPENSSL.get(path), key.text());
        } else if (KEYS.contains(path) || KnownSettings.get().isKnown(path)) {
            values.put(path, key.text());
        } else {
            throw new UsageException("The key " + path + " of --config-file is not supported. There are settings, and "
                    + String.join(", ", new TreeSet<>(KEYS)));
        }
    }

    /** The error does not quote the text, which may have a password. */
    private static void addAddress(String text, Map<String, String> values) {
        Matcher address = ADDRESS.matcher(text);
        if (!address.matches() || text.matches("(?s).*%(?!\\p{XDigit}{2}).*")) {
            throw new UsageException(
                    "A connection string is clickhouse://[user[:password]@][host][:port][/database][?secure],"
                            + " with one host. Special characters need percent-encoding");
        }
        for (String name : ADDRESS.namedGroups().keySet()) {
            String value = address.group(name);
            if (value != null && !value.isEmpty()) {
                values.put(name, switch (name) {
                    case "secure" -> "on";
                    case "host" -> value.replaceAll("[\\[\\]]", "");
                    default -> URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8);
                });
            }
        }
    }
}
