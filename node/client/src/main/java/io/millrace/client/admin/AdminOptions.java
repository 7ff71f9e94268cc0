package io.millrace.client.admin;

import io.millrace.api.rpc.proto.BackupRequest;
import io.millrace.api.rpc.proto.LogEdge;
import io.millrace.api.rpc.proto.RecoverRequest;
import io.millrace.api.rpc.proto.SeekConsumptionRequest;
import io.millrace.api.rpc.proto.TopicPartition;
import io.millrace.api.terminal.Arguments;
import io.millrace.api.terminal.UsageException;
import io.millrace.api.terminal.Within;
import io.millrace.client.login.PasswordSource;
import io.millrace.client.login.TlsOptions;
import io.millrace.client.login.TokenSource;
import io.millrace.values.calendar.GivenTime;
import io.millrace.values.error.UserException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** The command line of {@code millrace admin}. It does not change after {@link #parse}. */
public final class AdminOptions {
    private static final String DEFAULT_DATABASE = "default";
    /** What picocli gives for {@code --password} without a value. No argument can be this. */
    private static final String ASK = "\0ask";
    private static final Pattern TABLE_NAME = Pattern
            .compile("(?:(?:`([^`]+)`|([^.`]+))\\.)?(?:`([^`]+)`|([^`]+))");

    @Option(names = "--port", paramLabel = "PORT", description = "its rpc_port")
    @Within(least = 1, most = 65_535)
    int port = 9100;
    @Option(names = "--user", paramLabel = "NAME", description = "the user name (default)")
    String user = "";
    @Option(names = "--password", paramLabel = "TEXT", arity = "0..1", fallbackValue = ASK, description = PasswordSource.TEXT_HELP)
    private @Nullable String password;
    @Option(names = "--password-file", paramLabel = "FILE", description = PasswordSource.FILE_HELP)
    private @Nullable String passwordFile;
    @Option(names = "--jwt", paramLabel = "TOKEN", description = TokenSource.TEXT_HELP)
    private @Nullable String token;
    @Option(names = "--jwt-file", paramLabel = "FILE", description = TokenSource.FILE_HELP)
    private @Nullable String tokenFile;
    @Option(names = "--secure", description = "over TLS, for nodes with rpc_secure")
    private boolean isSecure;
    @Option(names = "--ca-certificate", paramLabel = "FILE", description = TlsOptions.AUTHORITIES_HELP)
    private @Nullable String authorities;
    @Option(names = "--accept-invalid-certificate", description = TlsOptions.ACCEPT_HELP)
    private boolean acceptsAny;
    @Option(names = "--client-certificate", paramLabel = "FILE", description = TlsOptions.CERTIFICATE_HELP)
    private @Nullable String certificate;
    @Option(names = "--client-key", paramLabel = "FILE", description = TlsOptions.KEY_HELP)
    private @Nullable String key;
    @Option(names = "--all", description = "ask every member of the cluster")
    boolean isAll;
    @Option(names = "--json", description = "print one JSON document instead of tables")
    boolean isJson;
    @Option(names = "--watch", paramLabel = "SECONDS", description = "repeat until Ctrl-C; with --json one document per line")
    @Within(least = 1, most = 3600)
    private @Nullable Duration watch;
    @Option(names = "--database", paramLabel = "NAME", description = "the database of a TABLE without one, or of a whole list")
    String database = "";
    @Option(names = "--timeout", paramLabel = "SECONDS", description = "timeout for each request")
    @Within(least = 1, most = 3600)
    Duration timeout = Duration.ofSeconds(10);
    /** Of parts; 0 for the node's own. The help of {@code parts} explains it. */
    @Option(names = "--limit", paramLabel = "N", hidden = true)
    @Within(least = 1, most = 10_000)
    int limit = 0;
    // The help of rebalance explains these.
    @Option(names = "--rate", paramLabel = "SIZE", hidden = true)
    private @Nullable String rate;
    @Option(names = "--remove", paramLabel = "SHARD", hidden = true)
    private List<String> removedShards = new ArrayList<>();
    @Option(names = "--keep", paramLabel = "SHARD", hidden = true)
    private List<String> keptShards = new ArrayList<>();
    @Option(names = "--table", paramLabel = "TABLE", hidden = true)
    private List<String> chosenTables = new ArrayList<>();
    @Option(names = "--detach", hidden = true)
    private boolean isDetached;
    // The help of recover explains these.
    @Option(names = "--apply", hidden = true)
    private boolean isApplied;
    @Option(names = "--node", paramLabel = "HOST:PORT", hidden = true)
    private List<String> nodeAddresses = new ArrayList<>();
    @Option(names = "--without", paramLabel = "NODE", hidden = true)
    private List<String> leftOutNodes = new ArrayList<>();
    @Option(names = "--from", paramLabel = "OLD", hidden = true)
    private String formerZooKeeper = "";
    @Option(names = "--run", paramLabel = "NUMBER@SHARD", hidden = true)
    private List<String> statementsToRun = new ArrayList<>();
    @Option(names = "--skip", paramLabel = "NUMBER@SHARD", hidden = true)
    private List<String> statementsToSkip = new ArrayList<>();
    @Option(names = "--allow-duplicates", hidden = true)
    private boolean allowsDuplicates;
    @Option(names = "--wait", paramLabel = "SECONDS", hidden = true)
    @Within(least = 1, most = 86_400)
    Duration recoveryWait = Duration.ofMinutes(5);
    @Mixin
    final BackupArguments backup = new BackupArguments();
    // The help of drain explains these.
    @Option(names = "--undo", hidden = true)
    boolean isUndo;
    @Option(names = "--data-directory", paramLabel = "DIR", hidden = true)
    private @Nullable String dataDirectory;
    private Duration drainTimeout = Duration.ofMinutes(5);
    String host = "127.0.0.1";
    private List<String> words = List.of();

    /** Names a table. */
    record TableName(String database, String table) {
        @Override
        public String toString() {
            return database + "." + table;
        }
    }

    private AdminOptions() {}

    /** For help and completion. */
    public static CommandSpec spec() {
        return Arguments.spec(new AdminOptions(), true);
    }

    /** The words that may follow {@code millrace admin}. */
    public static List<String> commands() {
        return Arrays.stream(Command.values()).map(Command::word).toList();
    }

    /** What may follow that word. */
    public static CommandSpec spec(String command) {
        CommandSpec spec = spec();
        if (command.equals(Command.BACKUP.word())) {
            for (BackupArguments.Verb verb : BackupArguments.Verb.values()) {
                CommandSpec own = spec();
                verb.options()
                        .map(own::findOption)
                        .forEach(option -> own.remove(option).addOption(option.toBuilder().hidden(false).build()));
                spec.addSubcommand(verb.word(), own);
            }
        }
        return spec;
    }

    static AdminOptions parse(String... args) {
        AdminOptions options = new AdminOptions();
        CommandSpec spec = Arguments.spec(options, true);
        ParseResult given = Arguments.parse(spec, typed -> "there is no option '" + typed + "'; the options are "
                + String.join(", ", new TreeSet<>(spec.optionsMap().keySet())) + " and --help", args);
        for (OptionSpec option : given.matchedOptions()) {
            if (option.originalStringValues().contains("")) {
                throw new UsageException(option.longestName() + " needs a value");
            }
        }
        options.words = given.unmatched();
        options.check();
        if (options.command() == Command.REBALANCE && !given.hasMatchedOption("--timeout")) {
            options.timeout = options.rebalance().verb().usualTimeout();
        }
        options.checkBackup(given);
        options.checkDrain(given);
        options.checkRecover(given);
        return options;
    }

    /** Also {@code HOST:PORT}, as addresses are printed. Of this port and {@code --port}, the later one counts. */
    @Option(names = "--host", paramLabel = "HOST[:PORT]", order = -2, description = "the node to ask (127.0.0.1)")
    void address(String value) {
        int colon = value.indexOf(':');
        host = value;
        if (colon > 0 && colon == value.lastIndexOf(':')) {
            host = value.substring(0, colon);
            port = (int) Arguments.number("--port", value.substring(colon + 1), 1, 65_535);
        }
    }

    Command command() {
        return Command.parse(words.getFirst());
    }

    /** What follows the command. */
    List<String> arguments() {
        return words.subList(1, words.size());
    }

    PasswordSource password() {
        return new PasswordSource(Optional.ofNullable(password).filter(text -> !text.equals(ASK)),
                Optional.ofNullable(passwordFile), ASK.equals(password));
    }

    TokenSource token() {
        return new TokenSource(Optional.ofNullable(token), Optional.ofNullable(tokenFile));
    }

    TlsOptions tls() {
        return new TlsOptions(isSecure, Optional.ofNullable(authorities), acceptsAny, Optional.ofNullable(certificate),
                Optional.ofNullable(key));
    }

    /** The time between two rounds. */
    Optional<Duration> watch() {
        return Optional.ofNullable(watch);
    }

    /** The table, if the arguments begin with one. */
    Optional<TableName> table() {
        return arguments().stream().findFirst().map(this::tableName);
    }

    private TableName tableName(String text) {
        return tableName(text, database, DEFAULT_DATABASE);
    }

    /**
     * @param database that it must be in; empty for any
     * @param otherwise the database if neither names one
     */
    static TableName tableName(String text, String database, String otherwise) {
        Matcher matcher = TABLE_NAME.matcher(text);
        if (!matcher.matches()) {
            throw new UsageException("'" + text + "' is not a table's name; write TABLE, DATABASE.TABLE,"
                    + " or in backquotes `DATABASE`.`TABLE`");
        }
        String named = either(matcher.group(1), matcher.group(2), "");
        if (!named.isEmpty() && !database.isEmpty() && !named.equals(database)) {
            throw new UsageException("two databases: " + text + " and --database " + database);
        }
        return new TableName(either(named, database, otherwise), either(matcher.group(3), matcher.group(4), ""));
    }

    RebalanceArguments rebalance() {
        return new RebalanceArguments(RebalanceArguments.Verb.of(arguments()), removedShards, keptShards,
                chosenTables.stream().map(this::tableName).toList(), Optional.ofNullable(rate), isDetached);
    }

    TableName requiredTable() {
        return table().orElseThrow(() -> new UsageException("the table is missing: " + command().usage()));
    }

    /** The second and third argument, a topic partition. */
    Optional<TopicPartition> topicPartition() {
        if (arguments().size() < 3) {
            return Optional.empty();
        }
        int partition = (int) Arguments.number("the partition", arguments().get(2), 0, Integer.MAX_VALUE);
        return Optional.of(TopicPartition.newBuilder().setTopic(arguments().get(1)).setPartition(partition).build());
    }

    /** A request that has only its position: the last argument of a seek. */
    SeekConsumptionRequest.Builder seekTarget() {
        SeekConsumptionRequest.Builder request = SeekConsumptionRequest.newBuilder();
        String text = arguments().getLast();
        if (arguments().size() == 3) {
            throw new UsageException("wrong number of arguments; write " + command().usage());
        }
        if (text.matches("(?i)earliest|latest")) {
            return request
                    .setEdge(text.equalsIgnoreCase("latest") ? LogEdge.LOG_EDGE_LATEST : LogEdge.LOG_EDGE_EARLIEST);
        }
        if (text.indexOf('-') > 0) {
            try {
                return request.setTimestampMs(GivenTime.parse("TIME", text).toEpochMilli());
            } catch (UserException e) {
                throw new UsageException(String.valueOf(e.getMessage()));
            }
        }
        if (topicPartition().isEmpty()) {
            throw new UsageException("a whole table can move to a time, earliest or latest, not to '" + text + "'");
        }
        return request.setOffset(Arguments.number("the offset", text, 0, Long.MAX_VALUE));
    }

    private static String either(@Nullable String first,
            @Nullable String second, String otherwise) {
        if (first != null && !first.isEmpty()) {
            return first;
        }
        return second != null && !second.isEmpty() ? second : otherwise;
    }

    private void checkRebalance() {
        RebalanceArguments.Verb verb = rebalance().verb();
        if (isAll) {
            throw new UsageException("rebalance needs no --all: any node answers for the whole cluster");
        }
        if (watch != null && (verb == RebalanceArguments.Verb.START || verb == RebalanceArguments.Verb.STOP)) {
            throw new UsageException("--watch works only with read-only commands; use it with 'rebalance status'");
        }
        if (!database.isEmpty() && chosenTables.isEmpty()) {
            throw new UsageException("rebalance takes --database only for the names of --table");
        }
    }

    RecoverRequest recovery() {
        return RecoverRequest.newBuilder()
                .setApply(isApplied)
                .addAllAddresses(nodeAddresses)
                .addAllLeftOut(leftOutNodes)
                .setFrom(formerZooKeeper)
                .addAllRun(statementsToRun)
                .addAllSkip(statementsToSkip)
                .setAllowDuplicates(allowsDuplicates)
                .build();
    }

    private void checkRecover(ParseResult given) {
        if (command() != Command.RECOVER
                && Stream.of("--apply", "--node", "--without", "--from", "--wait").anyMatch(given::hasMatchedOption)) {
            throw new UsageException("--apply, --node, --without, --from and --wait are for recover only");
        }
        if (command() != Command.RECOVER
                && Stream.of("--run", "--skip", "--allow-duplicates").anyMatch(given::hasMatchedOption)) {
            throw new UsageException("--run, --skip and --allow-duplicates are for recover only");
        }
        if (command() == Command.RECOVER && (isAll || !database.isEmpty())) {
            throw new UsageException("recover is for the whole cluster, and takes neither --all nor --database");
        }
    }

    BackupRequest.Builder backupRequest() {
        return backup.request(arguments().size() > 1 ? arguments().get(1) : "",
                chosenTables.stream().map(this::tableName).toList(), database);
    }

    boolean isDetached() {
        return isDetached;
    }

    private void checkBackup(ParseResult given) {
        if (command() != Command.BACKUP) {
            if (backup.areGiven()) {
                throw new UsageException("--base, --as, --replace, --dry-run and --setting are for backup only");
            }
            return;
        }
        BackupArguments.Verb verb = BackupArguments.Verb.of(arguments());
        verb.refuseOtherOptions(given::hasMatchedOption);
        var _ = backupRequest();
        if (!given.hasMatchedOption("--timeout")) {
            timeout = verb.usualTimeout();
        }
    }

    Duration drainTimeout() {
        return drainTimeout;
    }

    Optional<Path> dataDirectory() {
        return Optional.ofNullable(dataDirectory).map(Path::of);
    }

    private void checkDrain(ParseResult given) {
        if (command() != Command.DRAIN) {
            if (isUndo || dataDirectory != null) {
                throw new UsageException("--undo and --data-directory are for drain only");
            }
            return;
        }
        if (isAll || !database.isEmpty()) {
            throw new UsageException("drain is for one whole node, and takes neither --all nor --database");
        }
        if (dataDirectory != null
                && Stream.of("--host", "--port", "--user", "--password", "--password-file", "--jwt", "--jwt-file",
                        "--secure", "--ca-certificate", "--accept-invalid-certificate", "--client-certificate",
                        "--client-key")
                        .anyMatch(given::hasMatchedOption)) {
            throw new UsageException(
                    "--data-directory takes the place of the options for the address, the user and TLS");
        }
        if (given.hasMatchedOption("--timeout")) {
            drainTimeout = timeout;
        }
    }

    /** Checks the arguments before any node is called. */
    private void check() {
        if (words.isEmpty()) {
            throw new UsageException("a command is missing; the commands are " + Command.words());
        }
        if (!command().takes(arguments().size())) {
            throw new UsageException("wrong number of arguments; write " + command().usage());
        }
        if ((command() == Command.PAUSE || command() == Command.RESUME) && arguments().size() == 2) {
            throw new UsageException("a topic needs a partition: " + command().usage());
        }
        if (command().isChange() && watch != null) {
            throw new UsageException(
                    "--watch works only with read-only commands, and " + command().word() + " changes something");
        }
        if (limit > 0 && command() != Command.PARTS) {
            throw new UsageException("--limit is for parts only");
        }
        password();
        tls();
        if (command() == Command.REBALANCE) {
            checkRebalance();
            return;
        }
        if (command() == Command.BACKUP) {
            return;
        }
        if (rate != null || isDetached || !removedShards.isEmpty() || !keptShards.isEmpty()
                || !chosenTables.isEmpty()) {
            throw new UsageException(
                    "--rate, --remove and --keep are for rebalance only; --table and --detach, for rebalance and backup");
        }
        if (command() == Command.FAILPOINT) {
            boolean isList = arguments().getFirst().equals("list");
            boolean isChange = arguments().getFirst().equals("arm") || arguments().getFirst().equals("disarm");
            if (!isList && !isChange || arguments().size() != (isList ? 1 : 2)) {
                throw new UsageException("write " + command().usage());
            }
            return;
        }
        table();
        topicPartition();
        if (command() == Command.SEEK) {
            seekTarget();
        }
    }
}
