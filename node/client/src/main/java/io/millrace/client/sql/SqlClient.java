package io.millrace.client.sql;

import io.millrace.api.terminal.Arguments;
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
import java.util.stream.IntStream;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

/** {@code millrace sql}: one statement, a script, or an interactive session. */
public final class SqlClient {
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
            Arguments.help(SqlArguments.spec()).usage(out);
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
        try (SqlConnection connection = new SqlConnection(options,
                options.password()
                        .read(options.user(), System.getenv(), terminal ? PasswordSource.terminal() : null))) {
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
        // The input can be read only once. It goes to the last INSERT that has no data of its own.
        int fed = !inputIsFree || terminal ? -1
                : IntStream.range(0, statements.size())
                        .filter(i -> TypedStatement.wantsData(statements.get(i)))
                        .max()
                        .orElse(-1);
        int status = 0;
        for (int i = 0; i < statements.size(); i++) {
            String statement = statements.get(i);
            try {
                Optional<SqlConnection.Outcome> outcome = printer.run(statement, false, i == fed ? in : null);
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
