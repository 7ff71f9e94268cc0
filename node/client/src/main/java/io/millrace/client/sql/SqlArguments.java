package io.millrace.client.sql;

import io.millrace.api.terminal.Arguments;
import io.millrace.api.terminal.UsageException;
import io.millrace.client.login.PasswordSource;
import io.millrace.client.login.TlsOptions;
import io.millrace.client.login.TokenSource;
import io.millrace.sql.settings.KnownSettings;
import io.millrace.sql.syntax.Setting;
import io.millrace.values.error.NearestNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * The command line of {@code millrace sql} as it was typed. It has no annotated fields, because the order of its options matters
 * ({@link ExternalFile}), any setting is an option, and annotations would slow down every start. Owned by one thread.
 */
public final class SqlArguments {
    private static final String EXAMPLES = """
            Runs SQL on a Millrace node, over its HTTP interface.

              ./millrace sql                                    interactive, when started from a terminal
              ./millrace sql "SELECT count() FROM events"       one statement; rows as a table, or tab-separated into a pipe
              ./millrace sql "SELECT 1; SELECT 2" -f CSV        several, in another format
              ./millrace sql "INSERT INTO t FORMAT CSV" < t.csv data from standard input, streamed
              ./millrace sql --file schema.sql                  a script; the first failure ends it
              echo "SHOW TABLES" | ./millrace sql --port 8124   a script from a pipe, on another node
              ./millrace sql "SELECT {n:UInt8} + 1" --param_n=2 a value for a query parameter
              ./millrace sql "SELECT * FROM t INTO OUTFILE 't.csv.gz'"   into a file; its name gives format and compression
              ./millrace sql "INSERT INTO t FROM INFILE 't.csv.gz'"      from a file
              ./millrace sql clickhouse://ann@node1:8123/logs   a connection string
            """;
    private static final String DETAILS = """
                  --param_NAME=TEXT        a query parameter
                  --SETTING=VALUE          any setting of the server, such as --max_block_size=1000

            A session keeps what USE and SET change. Errors go to standard error in full, and the exit status is 1.
            Interactively: a statement ends with ; and may have many lines, \\G at its end shows one value per line, Ctrl-C
            cancels it, exit or Ctrl-D leaves. Tab completes keywords, functions, tables and columns. Ctrl-R searches
            the history. Statements that may hold a password are not saved in it.""";

    /** An option by its long name, without the dashes. */
    record Given(String name, Optional<String> value) {
        /** The value, or the empty text if there is none. */
        String text() {
            return value.orElse("");
        }

        /** Without the value, which may be a password. */
        @Override
        public String toString() {
            return "--" + name;
        }
    }

    private final CommandSpec spec;
    private final List<Given> options = new ArrayList<>();
    private final List<String> words = new ArrayList<>();

    /** For another command, whose own options stay with picocli: only those of the connection, and settings, are noted here. */
    SqlArguments(CommandSpec command) {
        spec = command;
        addConnection();
        if (spec.findOption("--database") == null) {
            add("-d --database", "NAME", "for tables whose names have none");
        }
        add("-? --help", "", "print this text");
    }

    private SqlArguments() {
        spec = CommandSpec.create().name("millrace sql");
        spec.usageMessage()
                .width(120)
                .customSynopsis("millrace sql [OPTIONS] [STATEMENT]")
                .description(EXAMPLES)
                .footer(DETAILS);
        addConnection();
        add("--external", "", "give the statements a file as a table; may be repeated. It is followed by"
                + "%n--file PATH --structure COLUMNS [--name NAME] [--format NAME]");
        add("--name", "NAME", "");
        add("--structure", "COLUMNS", "");
        add("--types", "TYPES", "");
        add("-d --database", "NAME", "as if the first statement were USE NAME");
        add("-f --format", "NAME", "for results without a FORMAT clause, such as JSONEachRow, CSVWithNames, Vertical");
        add("--output-format", "NAME", "");
        add("-E --vertical", "", "the same as --format Vertical");
        add("-q --query", "TEXT", "a statement; may be repeated");
        add("--file", "PATH", "a script; - is standard input; may be repeated");
        add("--queries-file", "PATH", "the same as --file");
        add("--ignore-error", "", "go on with a script after a failure; the exit status is still 1");
        add("--echo", "", "print each statement before its result");
        add("-t --time", "", "print the seconds of each statement of a script to standard error");
        add("--progress", "[on|off]", "show rows and rows/s while a statement runs; on in an interactive session");
        add("--pager", "COMMAND", "show results through a command, such as 'less -SFX'");
        add("--history_file", "FILE", "instead of $HOME/.millrace_history; /dev/null keeps no history");
        add("-A --disable_suggestion", "", "no completion with Tab");
        add("--query_id", "ID", "the id of the statements, for system.query_log and KILL QUERY");
        add("--stacktrace", "", "add the node's stack trace to errors");
        add("-n --multiquery", "", "always on: a text may have several statements");
        add("-m --multiline", "", "always on: a statement may have several lines");
        add("-mn -nm", "", "");
        add("-V --version", "", "print the version");
        add("-? --help", "", "print this text");
    }

    private void addConnection() {
        add("-h --host", "HOST", "the node; CLICKHOUSE_HOST or 127.0.0.1 if not given");
        add("--port", "PORT", "its http_port; 8123 if not given, or with --secure 8443");
        add("-u --user", "NAME", "CLICKHOUSE_USER or default if not given");
        add("--password", "[TEXT]", PasswordSource.TEXT_HELP);
        add("--ask-password", "", "");
        add("--password-file", "FILE", PasswordSource.FILE_HELP);
        add("--jwt", "TOKEN", TokenSource.TEXT_HELP);
        add("--jwt-file", "FILE", TokenSource.FILE_HELP);
        add("-s --secure", "", "over TLS, to the node's https_port");
        add("--no-secure", "", "without TLS, which is the default");
        add("--ca-certificate", "FILE", TlsOptions.AUTHORITIES_HELP);
        add("--accept-invalid-certificate", "", TlsOptions.ACCEPT_HELP);
        add("--client-certificate", "FILE", TlsOptions.CERTIFICATE_HELP);
        add("--client-key", "FILE", TlsOptions.KEY_HELP);
        add("-C -c --config-file", "FILE", "defaults for these options and for settings, in XML or YAML");
        add("--compression", "[on|off]", "compress statements, data and results on the network");
    }

    /** For help and completion. */
    public static CommandSpec spec() {
        return new SqlArguments().spec;
    }

    /** @throws UsageException if an option is unknown or lacks its value */
    static SqlArguments read(List<String> arguments) {
        SqlArguments line = new SqlArguments();
        var _ = line.parse(arguments);
        return line;
    }

    /** Call this once. */
    ParseResult parse(List<String> arguments) {
        // Of some 1,600 settings, only those that were typed are declared.
        for (String argument : arguments) {
            String name = argument.split("=", 2)[0];
            if (name.startsWith("--") && !spec.optionsMap().containsKey(name) && isSetting(name.substring(2))) {
                spec.addOption(noted(OptionSpec.builder(name).arity("1").type(String.class).hidden(true)));
            }
        }
        ParseResult given = Arguments.parse(spec, this::unknown, arguments.toArray(String[]::new));
        words.addAll(given.unmatched());
        return given;
    }

    /** In the order in which they were given. */
    List<Given> options() {
        return List.copyOf(options);
    }

    /** The arguments that are neither an option nor its value. */
    List<String> words() {
        return List.copyOf(words);
    }

    /** The words, without a connection string. */
    List<String> operands() {
        return words.stream().filter(word -> !word.startsWith(ClientDefaults.SCHEME)).toList();
    }

    /** The options that lead another command to the same node as the same user. They hold no password and no token. */
    List<String> connectionWords() {
        return options.stream().flatMap(option -> switch (option.name()) {
            case "host", "port", "user", "password-file", "jwt-file", "secure", "no-secure", "ca-certificate",
                    "accept-invalid-certificate", "client-certificate", "client-key", "config-file" ->
                Stream.of("--" + option.name() + option.value().map(value -> "=" + value).orElse(""));
            case "password", "ask-password" -> Stream.of("--ask-password");
            default -> Stream.<String> empty();
        }).toList();
    }

    List<String> all(String name) {
        return options.stream().filter(option -> option.name().equals(name)).map(Given::text).toList();
    }

    boolean has(String name) {
        return !all(name).isEmpty();
    }

    static boolean isSetting(String name) {
        return isParameter(name) || KnownSettings.get().isKnown(name);
    }

    static boolean isParameter(String name) {
        return name.startsWith(Setting.PARAMETER) && name.length() > Setting.PARAMETER.length();
    }

    private void add(String names, String label, String description) {
        spec.addOption(noted(Arguments.option(names, label, description)));
    }

    /** A flag too may have a value, as in {@code --echo=0}. */
    @SuppressWarnings("JdkObsolete") // picocli's API uses Stack.
    private OptionSpec noted(OptionSpec.Builder builder) {
        return builder.preprocessor((args, _, matched, info) -> {
            OptionSpec option = (OptionSpec) matched;
            options.add(new Given(option.longestName().substring(2),
                    Arguments.hasValue(spec, option, args, info, true) ? Optional.of(args.pop()) : Optional.empty()));
            return true;
        }).build();
    }

    private String unknown(String typed) {
        Set<String> known = new TreeSet<>();
        spec.optionsMap()
                .keySet()
                .stream()
                .filter(name -> name.startsWith("--"))
                .forEach(name -> known.add(name.substring(2)));
        KnownSettings.get().all().forEach(setting -> known.add(setting.name()));
        List<String> near = NearestNames.of(typed.replaceFirst("^--?", ""), known);
        return "Unknown option " + typed + (near.isEmpty()
                ? ""
                : "; did you mean " + near.stream().map(n -> "--" + n).collect(Collectors.joining(" or ")) + "?")
                + " --help lists the options";
    }
}
