package io.millrace.client.sql;

import io.millrace.api.terminal.UsageException;
import io.millrace.client.login.PasswordSource;
import io.millrace.sql.parser.SqlScript;
import io.millrace.sql.settings.ServerVersion;
import io.millrace.sql.syntax.SqlText;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

/** {@code millrace sql}: one statement, a script, or an interactive session. */
public final class SqlClient {
    private static final String HELP = """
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

            Options
              -h, --host HOST          the node; CLICKHOUSE_HOST or 127.0.0.1 if not given
                  --port PORT          its http_port; 8123 if not given, or with --secure 8443
              -u, --user NAME          CLICKHOUSE_USER or default if not given
                  --password [TEXT]    prompts if TEXT is omitted; others may see TEXT in the list of processes
                  --password-file FILE read the password from FILE; the default is MILLRACE_PASSWORD or
                                       CLICKHOUSE_PASSWORD in the environment
              -s, --secure             over TLS, to the node's https_port; --no-secure is the default
                  --ca-certificate FILE the CA to trust instead of Java's defaults
                  --accept-invalid-certificate  do not verify the certificate
              -C, --config-file FILE   defaults for these options and for settings, in XML or YAML
                  --compression [on|off]  compress statements, data and results on the network
                  --external --file PATH --structure COLUMNS [--name NAME] [--format NAME]
                                       give the statements a file as a table; may be repeated
              -d, --database NAME      as if the first statement were USE NAME
              -f, --format NAME        for results without a FORMAT clause, such as JSONEachRow, CSVWithNames, Vertical
              -E, --vertical           the same as --format Vertical
              -q, --query TEXT         a statement; may be repeated
                  --file PATH          a script; - is standard input; may be repeated; also --queries-file
                  --ignore-error       go on with a script after a failure; the exit status is still 1
                  --echo               print each statement before its result
              -t, --time               print the seconds of each statement of a script to standard error
                  --progress [on|off]  show rows and rows/s while a statement runs; on in an interactive session
                  --pager COMMAND      show results through a command, such as 'less -SFX'
                  --history_file FILE  instead of $HOME/.millrace_history; /dev/null keeps no history
              -A, --disable_suggestion no completion with Tab
                  --query_id ID        the id of the statements, for system.query_log and KILL QUERY
                  --stacktrace         add the node's stack trace to errors
              -n, --multiquery         always on: a text may have several statements
              -m, --multiline          always on: a statement may have several lines
                  --param_NAME=TEXT    a query parameter
                  --SETTING=VALUE      any setting of the server, such as --max_block_size=1000
              -V, --version
                  --help

            A session keeps what USE and SET change. Errors go to standard error in full, and the exit status is 1.
            Interactively: a statement ends with ; and may have many lines, \\G at its end shows one value per line, Ctrl-C
            cancels it, exit or Ctrl-D leaves. Tab completes keywords, functions, tables and columns. Ctrl-R searches
            the history. Statements that may hold a password are not saved in it.
            """;

    private SqlClient() {}

    /**
     * @param in a script or data, unless it is a terminal
     * @return the process's exit status: 0, or 1 after a failure, or 2 when the arguments cannot be understood
     */
    public static int run(String[] args, InputStream in, PrintStream out, PrintStream err) {
        SqlOptions options;
        try {
            options = SqlOptions.parse(List.of(args), System.getenv());
        } catch (UsageException e) {
            err.println(e.getMessage());
            return 2;
        }
        if (options.help()) {
            out.print(HELP);
            out.flush();
            return 0;
        }
        if (options.switches().printsVersion()) {
            out.println(title());
            out.flush();
            return 0;
        }
        // Only the process's own streams can be a terminal; a test's never are.
        boolean terminal = in.equals(System.in) && out.equals(System.out) && PasswordSource.terminal() != null;
        try (SqlConnection connection = new SqlConnection(options, password(options, terminal))) {
            if (options.database() != null) {
                String use = "USE " + SqlText.quotedIdentifier(options.database());
                connection.execute(StatementBody.of(use), UUID.randomUUID().toString(), "TabSeparated",
                        out);
            }
            if (terminal && options.statements().isEmpty() && options.files().isEmpty()) {
                return interactive(options, connection);
            }
            return batch(options, connection, terminal, in, out, err);
        } catch (ClientFailure | UsageException e) {
            out.flush();
            err.println(e.getMessage());
            return 1;
        } catch (IOException | UncheckedIOException e) {
            err.println("Cannot read or write here: " + e.getMessage());
            return 1;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            err.println("Interrupted.");
            return 1;
        }
    }

    private static int batch(SqlOptions options, SqlConnection connection, boolean terminal, InputStream in,
            PrintStream out, PrintStream err) throws IOException, InterruptedException {
        List<String> statements = scripts(options, in).stream()
                .flatMap(script -> SqlScript.split(script).stream())
                .toList();
        if (statements.isEmpty()) {
            throw new UsageException(
                    "There is no statement. Give one in quotes, or --file, or start without arguments in a"
                            + " terminal; --help shows examples");
        }
        boolean inputIsFree = !options.statements().isEmpty()
                || !options.files().isEmpty() && !options.files().contains("-");
        ResultPrinter printer = new ResultPrinter(options, connection, out, err, terminal,
                options.switches().progress().orElse(false));
        printer.loadExternals(in);
        int status = 0;
        for (int i = 0; i < statements.size(); i++) {
            String statement = statements.get(i);
            boolean feed = i == statements.size() - 1 && inputIsFree && !terminal
                    && TypedStatement.wantsData(statement);
            try {
                Optional<SqlConnection.Outcome> outcome = printer.run(statement, false, feed ? in : null);
                if (options.switches().printsTime() && outcome.isPresent()) {
                    err.printf(Locale.ROOT, "%.3f%n", outcome.get().elapsedSeconds());
                }
            } catch (ClientFailure e) {
                err.println(e.getMessage());
                status = 1;
                if (!options.switches().ignoresErrors()) {
                    break;
                }
            }
        }
        return status;
    }

    private static List<String> scripts(SqlOptions options, InputStream in) throws IOException {
        if (!options.statements().isEmpty()) {
            return options.statements();
        }
        List<String> scripts = new ArrayList<>();
        for (String file : options.files().isEmpty() ? List.of("-") : options.files()) {
            scripts.add(new String(file.equals("-") ? in.readAllBytes() : Files.readAllBytes(Path.of(file)),
                    StandardCharsets.UTF_8));
        }
        return scripts;
    }

    private static String title() {
        return ServerVersion.PRODUCT + " " + ServerVersion.build() + ", SQL client.";
    }

    private static String password(SqlOptions options, boolean terminal) {
        try {
            return options.password()
                    .read(options.user(), System.getenv(), terminal ? PasswordSource.terminal() : null);
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    private static int interactive(SqlOptions options, SqlConnection connection)
            throws IOException, InterruptedException {
        Path history = options.switches()
                .historyFile()
                .map(Path::of)
                .orElseGet(() -> PrivateHistory.defaultFile(System.getenv()));
        try (Terminal terminal = TerminalBuilder.builder().system(true).build()) {
            terminal.writer().println(title());
            SqlShell shell = new SqlShell(options, connection, terminal, history);
            try {
                return shell.run();
            } finally {
                shell.close();
            }
        }
    }
}
