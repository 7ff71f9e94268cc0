package io.millrace.server.config;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigFiles;
import io.millrace.api.configfile.ConfigNode;
import io.millrace.api.configfile.ConfigNode.Laying;
import io.millrace.values.error.NearestNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Configuration by environment, which overrides all files. {@code MILLRACE_CONFIG_LOGGER__LEVEL} is {@code logger.level}: two
 * underscores are the dot, a number tells elements that repeat apart, and {@code __FROM_FILE} at the end reads the value from a
 * file. Where {@link #CONTAINER} is set, the variables of ClickHouse's image count, too; elsewhere they are for its client.
 */
final class EnvironmentKeys {
    /** Set to 1 by images of Millrace. */
    static final String CONTAINER = "MILLRACE_CONTAINER";
    private static final String PREFIX = "MILLRACE_CONFIG_";
    private static final String FROM_FILE = "from_file";
    private static final String CLICKHOUSE = "CLICKHOUSE_";
    /** The variables of ClickHouse's image. Their meaning follows that image's entry point. */
    private static final Set<String> OF_CLICKHOUSE = Set.of("USER", "PASSWORD", "PASSWORD_FILE",
            "DEFAULT_ACCESS_MANAGEMENT");

    /** By name. One without a value counts as not set, as {@code ${NAME:-}} in a compose file leaves it. */
    private final Map<String, String> variables = new TreeMap<>();

    private EnvironmentKeys(Map<String, String> environment) {
        environment.forEach((name, value) -> {
            if (!value.isEmpty()) {
                variables.put(name, value);
            }
        });
    }

    /** @throws ConfigException for a variable that means nothing, or makes of good files a configuration that cannot be used */
    static ConfigNode over(ConfigNode files, Map<String, String> environment) {
        EnvironmentKeys keys = new EnvironmentKeys(environment);
        Map<List<String>, String> values = keys.values();
        ConfigNode merged = files.mergedWith(keys.users());
        if (!values.isEmpty()) {
            merged = merged.mergedWith(elements(files.name(), values).getFirst());
        }
        if (merged.equals(files)) {
            return files;
        }
        try {
            NodeConfigParser.parse(merged);
        } catch (ConfigException e) {
            NodeConfigParser.parse(files); // an error that exists without the environment is reported without mentioning it
            throw new ConfigException(e.getMessage() + " Set by the environment: " + String.join(", ",
                    keys.variables.keySet().stream().filter(keys::isObeyed).toList()), e);
        }
        return merged;
    }

    private boolean isObeyed(String name) {
        return name.startsWith(PREFIX) || isContainer() && name.startsWith(CLICKHOUSE)
                && OF_CLICKHOUSE.contains(name.substring(CLICKHOUSE.length()));
    }

    private boolean isContainer() {
        return variables.containsKey(CONTAINER);
    }

    /** The values, by the path segments of their keys. */
    private Map<List<String>, String> values() {
        Map<List<String>, String> values = new LinkedHashMap<>();
        variables.forEach((name, value) -> {
            if (name.startsWith(PREFIX)) {
                String key = name.substring(PREFIX.length());
                // a name with small letters stands as it is: openSSL, or a user
                List<String> steps = List.of((key.equals(key.toUpperCase(Locale.ROOT)) ? key.toLowerCase(Locale.ROOT)
                        : key).split("__", -1));
                if (steps.contains("")) {
                    throw new ConfigException("The environment variable " + name
                            + " names no key; MILLRACE_CONFIG_LOGGER__LEVEL is logger.level");
                }
                boolean isFile = steps.size() > 1 && steps.getLast().equals(FROM_FILE);
                List<String> path = isFile ? steps.subList(0, steps.size() - 1) : steps;
                if (values.put(path, isFile ? content(name) : value) != null) {
                    throw new ConfigException("The environment gives " + String.join(".", path)
                            + " twice; keep one of the variables");
                }
            } else if (name.matches("MILLRACE_[A-Z]+_.*")
                    && !NearestNames.of(name.split("_", 3)[1], Set.of("CONFIG")).isEmpty()) {
                throw unknown(name, PREFIX + name.split("_", 3)[2]);
            }
        });
        return values;
    }

    /** One element, or as many as are numbered. */
    private static List<ConfigNode> elements(String name, Map<List<String>, String> values) {
        String own = values.get(List.<String> of());
        if (own != null) {
            if (values.size() > 1) {
                throw new ConfigException(
                        "The environment gives " + name + " both a value and keys of its own; remove one");
            }
            return List.of(new ConfigNode(name, own, List.of()));
        }
        Map<String, Map<List<String>, String>> byStep = new LinkedHashMap<>();
        values.forEach((steps, value) -> byStep.computeIfAbsent(steps.getFirst(), step -> new LinkedHashMap<>())
                .put(steps.subList(1, steps.size()), value));
        if (byStep.keySet().stream().allMatch(step -> step.matches("\\d{1,9}"))) {
            return byStep.entrySet()
                    .stream()
                    .sorted(Comparator.comparingInt(each -> Integer.parseInt(each.getKey())))
                    .flatMap(each -> elements(name, each.getValue()).stream())
                    .toList();
        }
        List<ConfigNode> children = new ArrayList<>();
        byStep.forEach((step, rest) -> children.addAll(elements(step, rest)));
        return List.of(new ConfigNode(name, "", children));
    }

    /** As in ClickHouse's image, the named user replaces {@code default}. */
    private ConfigNode users() {
        List<ConfigNode> sections = new ArrayList<>();
        if (isContainer()) {
            refuseMisspelt();
            String password = password();
            String management = variables.getOrDefault("CLICKHOUSE_DEFAULT_ACCESS_MANAGEMENT", "0");
            String name = variables.getOrDefault("CLICKHOUSE_USER", "default");
            if (!name.equals("default") || !password.isEmpty() || !management.equals("0")) {
                List<ConfigNode> user = new ArrayList<>();
                user.add(new ConfigNode("password", password, List.of()));
                if (!management.equals("0")) {
                    user.add(new ConfigNode("access_management", management, List.of()));
                }
                List<ConfigNode> users = new ArrayList<>();
                if (!name.equals("default")) {
                    users.add(new ConfigNode("default", "", List.of(), Laying.REMOVE));
                }
                users.add(new ConfigNode(name, "", user, Laying.REPLACE));
                sections.add(new ConfigNode("users", "", users));
            }
        }
        return new ConfigNode("clickhouse", "", sections);
    }

    /** Only misspellings: a container may have variables of its own programs, and Kubernetes adds one for each port of a service. */
    private void refuseMisspelt() {
        for (String name : variables.keySet()) {
            if (name.startsWith(CLICKHOUSE) && !isObeyed(name)) {
                for (String near : NearestNames.of(name.substring(CLICKHOUSE.length()), OF_CLICKHOUSE)) {
                    throw unknown(name, CLICKHOUSE + near);
                }
            }
        }
    }

    private String password() {
        String password = variables.getOrDefault("CLICKHOUSE_PASSWORD", "");
        if (!variables.containsKey("CLICKHOUSE_PASSWORD_FILE")) {
            return password;
        }
        if (!password.isEmpty()) {
            throw new ConfigException("Both CLICKHOUSE_PASSWORD and CLICKHOUSE_PASSWORD_FILE are set; keep one");
        }
        return content("CLICKHOUSE_PASSWORD_FILE");
    }

    private String content(String name) {
        Path file = Path.of(variables.getOrDefault(name, ""));
        try {
            String text = ConfigFiles.textOf(file);
            if (!text.isEmpty()) {
                return text;
            }
        } catch (IOException e) {
            throw new ConfigException("The environment variable " + name + " names the file " + file
                    + ", which cannot be read: " + e, e);
        }
        throw new ConfigException("The environment variable " + name + " names the file " + file + ", which is empty");
    }

    private static ConfigException unknown(String name, String near) {
        return new ConfigException("Unknown environment variable " + name + "; did you mean " + near
                + "? Correct or remove it.");
    }
}
