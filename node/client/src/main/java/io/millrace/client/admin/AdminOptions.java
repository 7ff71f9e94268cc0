package io.millrace.client.admin;

import io.millrace.api.terminal.CommandLine;
import io.millrace.api.terminal.OptionParser;
import io.millrace.api.terminal.UsageException;
import io.millrace.client.login.PasswordSource;
import io.millrace.client.login.TlsOptions;
import io.millrace.ingest.seek.SeekTarget;
import io.millrace.ingest.settings.PositionSettings;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A command line, checked.
 *
 * @param host     of the node that is asked
 * @param port     of its admin RPC
 * @param user     empty unless given
 * @param tls      whether and how the connection is over TLS
 * @param database empty unless given
 * @param limit    of parts; 0 for the node's own
 * @param watch    time between two rounds
 */
record AdminOptions(Command command, List<String> arguments, String host, int port, String user,
        PasswordSource password, TlsOptions tls, Duration timeout, String database, int limit, boolean isJson,
        boolean isAll,
        Optional<Duration> watch) {
    static final String DEFAULT_HOST = "127.0.0.1";
    static final int DEFAULT_PORT = 9100;
    private static final String DEFAULT_DATABASE = "default";
    private static final long DEFAULT_TIMEOUT_SECONDS = 10;
    private static final int MAX_SECONDS = 3600;
    private static final int MAX_PARTS = 10_000;
    private static final Set<String> FLAGS = Set.of("json", "all", "secure", "accept-invalid-certificate");
    private static final Set<String> VALUED = Set.of("host", "port", "user", "password", "password-file",
            "ca-certificate", "timeout", "watch", "database", "limit");
    private static final Pattern TABLE_NAME = Pattern
            .compile("(?:(?:`([^`]+)`|([^.`]+))\\.)?(?:`([^`]+)`|([^`]+))");

    /** Names a table. */
    record TableName(String database, String table) {
        @Override
        public String toString() {
            return database + "." + table;
        }
    }

    AdminOptions {
        arguments = List.copyOf(arguments);
    }

    static AdminOptions parse(String... args) {
        CommandLine line = new OptionParser(FLAGS, VALUED).optionalValues("password")
                .freeText()
                .whenUnknown(AdminOptions::unknown)
                .parse(args);
        return new Builder().build(line);
    }

    private static String unknown(String typed) {
        return "there is no option '" + typed
                + "'; the options are --host, --port, --user, --password, --password-file, --secure,"
                + " --ca-certificate, --accept-invalid-certificate, --timeout, --database, --all, --json, --watch, --limit and --help";
    }

    /** The table, if the arguments begin with one. */
    Optional<TableName> table() {
        if (arguments.isEmpty()) {
            return Optional.empty();
        }
        Matcher matcher = TABLE_NAME.matcher(arguments.getFirst());
        if (!matcher.matches()) {
            throw new UsageException(
                    "'" + arguments.getFirst() + "' is not a table's name; write TABLE, DATABASE.TABLE,"
                            + " or in backquotes `DATABASE`.`TABLE`");
        }
        String named = either(matcher.group(1), matcher.group(2), "");
        if (!named.isEmpty() && !database.isEmpty() && !named.equals(database)) {
            throw new UsageException("two databases: " + arguments.getFirst() + " and --database " + database);
        }
        return Optional.of(new TableName(either(named, database, DEFAULT_DATABASE),
                either(matcher.group(3), matcher.group(4), "")));
    }

    TableName requiredTable() {
        return table().orElseThrow(() -> new UsageException("the table is missing: " + command.usage()));
    }

    /** The second and third argument, a topic partition. */
    Optional<TopicAndPartition> topicPartition() {
        return arguments.size() < 3 ? Optional.empty()
                : Optional.of(new TopicAndPartition(arguments.get(1),
                        (int) number("the partition", arguments.get(2), 0, Integer.MAX_VALUE)));
    }

    /** Names a topic partition. */
    record TopicAndPartition(String topic, int partition) {
        @Override
        public String toString() {
            return topic + "-" + partition;
        }
    }

    /** The last argument of a seek. */
    SeekTarget seekTarget() {
        String text = arguments.getLast();
        if (arguments.size() == 3) {
            throw new UsageException("wrong number of arguments; write " + command.usage());
        }
        if (text.matches("(?i)earliest|latest")) {
            return SeekTarget.Edge.valueOf(text.toUpperCase(Locale.ROOT));
        }
        if (text.indexOf('-') > 0) {
            try {
                return new SeekTarget.Since(PositionSettings.parseTime("TIME", text));
            } catch (UserException e) {
                throw new UsageException(String.valueOf(e.getMessage()));
            }
        }
        if (topicPartition().isEmpty()) {
            throw new UsageException("a whole table can move to a time, earliest or latest, not to '" + text + "'");
        }
        return new SeekTarget.At(number("the offset", text, 0, Long.MAX_VALUE));
    }

    private static String either(@Nullable String first,
            @Nullable String second, String otherwise) {
        if (first != null && !first.isEmpty()) {
            return first;
        }
        return second != null && !second.isEmpty() ? second : otherwise;
    }

    private static long number(String what, String text, long min, long max) {
        long value;
        try {
            value = Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new UsageException(what + " must be a whole number, not '" + text + "'");
        }
        if (value < min || value > max) {
            throw new UsageException(what + " must be from " + min + " to " + max + ", not " + text);
        }
        return value;
    }

    /** Checks the values of the options; a later one replaces an earlier one. Used once. */
    private static final class Builder {
        private String host = DEFAULT_HOST;
        private int port = DEFAULT_PORT;
        private String user = "";
        private Optional<String> password = Optional.empty();
        private Optional<String> passwordFile = Optional.empty();
        private boolean isPasswordAsked;
        private boolean isSecure;
        private Optional<String> authorities = Optional.empty();
        private boolean isAnyAccepted;
        private Duration timeout = Duration.ofSeconds(DEFAULT_TIMEOUT_SECONDS);
        private String database = "";
        private int limit;
        private boolean isJson;
        private boolean isAll;
        private Optional<Duration> watch = Optional.empty();

        AdminOptions build(CommandLine line) {
            line.options().forEach(this::option);
            List<String> words = line.words();
            if (words.isEmpty()) {
                throw new UsageException("a command is missing; the commands are " + Command.words());
            }
            Command command = Command.parse(words.getFirst());
            List<String> arguments = words.subList(1, words.size());
            if (!command.takes(arguments.size())) {
                throw new UsageException("wrong number of arguments; write " + command.usage());
            }
            if ((command == Command.PAUSE || command == Command.RESUME) && arguments.size() == 2) {
                throw new UsageException("a topic needs a partition: " + command.usage());
            }
            if (command.isChange() && watch.isPresent()) {
                throw new UsageException(
                        "--watch works only with read-only commands, and " + command.word() + " changes something");
            }
            if (limit > 0 && command != Command.PARTS) {
                throw new UsageException("--limit is for parts only");
            }
            AdminOptions options = new AdminOptions(command, arguments, host, port, user, password(), tls(), timeout,
                    database, limit, isJson, isAll, watch);
            options.check();
            return options;
        }

        private PasswordSource password() {
            try {
                return new PasswordSource(password, passwordFile, isPasswordAsked);
            } catch (IllegalArgumentException e) {
                throw new UsageException(String.valueOf(e.getMessage()));
            }
        }

        private TlsOptions tls() {
            try {
                return new TlsOptions(isSecure, authorities, isAnyAccepted);
            } catch (IllegalArgumentException e) {
                throw new UsageException(String.valueOf(e.getMessage()));
            }
        }

        private void option(CommandLine.Option option) {
            String name = "--" + option.name();
            String value = option.text();
            if (option.value().isPresent() && value.isEmpty()) {
                throw new UsageException(name + " needs a value");
            }
            switch (name) {
                case "--json" -> isJson = true;
                case "--all" -> isAll = true;
                case "--host" -> host(value);
                case "--port" -> port = (int) number(name, value, 1, 65_535);
                case "--user" -> user = value;
                case "--password" -> {
                    password = option.value();
                    isPasswordAsked = password.isEmpty();
                }
                case "--password-file" -> passwordFile = Optional.of(value);
                case "--secure" -> isSecure = true;
                case "--ca-certificate" -> authorities = Optional.of(value);
                case "--accept-invalid-certificate" -> isAnyAccepted = true;
                case "--timeout" ->
                    timeout = Duration.ofSeconds(number(name, value, 1, MAX_SECONDS));
                case "--watch" ->
                    watch = Optional.of(Duration.ofSeconds(number(name, value, 1, MAX_SECONDS)));
                case "--database" -> database = value;
                case "--limit" -> limit = (int) number(name, value, 1, MAX_PARTS);
                default -> throw new IllegalStateException("option " + name + " is declared but not read");
            }
        }

        /** Also {@code HOST:PORT}, as addresses are printed. */
        private void host(String value) {
            int colon = value.indexOf(':');
            if (colon > 0 && colon == value.lastIndexOf(':')) {
                host = value.substring(0, colon);
                port = (int) number("--port", value.substring(colon + 1), 1, 65_535);
            } else {
                host = value;
            }
        }
    }

    /** Finds errors in the arguments before anybody is asked. */
    private void check() {
        if (command == Command.FAILPOINT) {
            boolean isList = arguments.getFirst().equals("list");
            boolean isChange = arguments.getFirst().equals("arm") || arguments.getFirst().equals("disarm");
            if (!isList && !isChange || arguments.size() != (isList ? 1 : 2)) {
                throw new UsageException("write " + command.usage());
            }
            return;
        }
        table();
        topicPartition();
        if (command == Command.SEEK) {
            seekTarget();
        }
    }
}
