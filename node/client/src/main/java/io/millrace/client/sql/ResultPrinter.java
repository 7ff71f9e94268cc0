package io.millrace.client.sql;

import io.millrace.sql.parser.InfileClause;
import io.millrace.sql.parser.OutfileClause;
import io.millrace.sql.syntax.SecretText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs a statement and sends its result to the screen, the pager or a file. Used by one thread. */
final class ResultPrinter {
    private final SqlOptions options;
    private final SqlConnection connection;
    private final OutputStream out;
    private final PrintStream err;
    private final boolean isTerminal;
    private final boolean showsProgress;
    private Function<String, StatementBody> bodies = StatementBody::of;

    ResultPrinter(SqlOptions options, SqlConnection connection, OutputStream out, PrintStream err, boolean isTerminal,
            boolean showsProgress) {
        this.options = options;
        this.connection = connection;
        this.out = out;
        this.err = err;
        this.isTerminal = isTerminal;
        this.showsProgress = showsProgress;
    }

    /** Reads the files of --external, for all later statements. */
    void loadExternals(InputStream input) throws IOException {
        bodies = ExternalFile.load(options.externals(), input);
    }

    /**
     * @param data the rows of an INSERT, if they are not in the statement
     * @return empty if the user left the pager early, which cancels the statement
     */
    Optional<SqlConnection.Outcome> run(String statement, boolean isVertical, @Nullable InputStream data)
            throws ClientFailure, InterruptedException {
        String queryId = options.switches().queryId().orElseGet(() -> UUID.randomUUID().toString());
        String pager = options.switches().pager();
        String format = isVertical ? "Vertical" : options.format();
        try (ProgressLine progress = new ProgressLine(err);
                ResultScreen screen = new ResultScreen(out, pager,
                        isTerminal || !pager.isEmpty() ? progress::close : progress::clear)) {
            if (options.switches().echoes()) {
                out.write((SecretText.hide(statement) + "\n").getBytes(StandardCharsets.UTF_8));
                out.flush();
            }
            if (showsProgress) {
                progress.follow(connection, queryId);
            }
            Optional<InfileClause> infile = InfileClause.find(statement);
            if (infile.isPresent()) {
                return Optional.of(load(new InputFiles(infile.get()), queryId, screen));
            }
            Optional<OutfileClause> clause = OutfileClause.find(statement);
            if (clause.isPresent()) {
                return Optional
                        .of(save(clause.get(), queryId, Objects.requireNonNullElse(format, "TabSeparated"), screen));
            }
            return show(data == null ? bodies.apply(statement) : StatementBody.of(statement, data), queryId,
                    Objects.requireNonNullElse(format, isTerminal ? "PrettyCompact" : "TabSeparated"), screen);
        } catch (UserException e) {
            throw new ClientFailure(e.describe(), e);
        } catch (IOException e) {
            throw new ClientFailure("Cannot write the result: " + e.getMessage(), e);
        } finally {
            connection.takeNotices().forEach(notice -> err.println("Notice: " + notice));
            err.flush();
        }
    }

    private Optional<SqlConnection.Outcome> show(StatementBody body, String queryId, String format,
            ResultScreen screen) throws ClientFailure, InterruptedException, IOException {
        try {
            return Optional.of(connection.execute(body, queryId, format, screen));
        } catch (UncheckedIOException e) {
            if (screen.hasPagerQuit()) {
                return Optional.empty();
            }
            throw e.getCause();
        }
    }

    private SqlConnection.Outcome save(OutfileClause clause, String queryId, String format, ResultScreen screen)
            throws ClientFailure, InterruptedException, IOException {
        try (ResultFile file = new ResultFile(clause, screen)) {
            SqlConnection.Outcome outcome = connection.execute(bodies.apply(clause.statement()), queryId,
                    file.format().orElse(format), file);
            file.finish();
            return outcome;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private SqlConnection.Outcome load(InputFiles files, String queryId, ResultScreen screen)
            throws ClientFailure, InterruptedException {
        List<Path> paths = files.list();
        String token = "insert_deduplication_token";
        if (paths.size() > 1 && (files.clause().statement().contains(token) || !connection.setting(token).isEmpty())) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "With " + token
                    + ", all files but the first would be dropped as duplicates. Insert them one by one");
        }
        List<StatementBody> inserts = paths.stream().map(files::insert).toList();
        List<SqlConnection.Outcome> outcomes = new ArrayList<>();
        for (StatementBody insert : inserts) {
            try {
                outcomes.add(connection.execute(insert, queryId, "TabSeparated", screen));
            } catch (ClientFailure e) {
                throw new ClientFailure(e.getMessage() + "\nThe file was " + paths.get(outcomes.size()), e);
            }
        }
        return outcomes.stream().reduce(SqlConnection.Outcome::plus).orElseThrow();
    }
}
