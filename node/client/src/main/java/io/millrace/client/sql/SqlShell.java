package io.millrace.client.sql;

import io.millrace.sql.parser.SqlScript;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jline.reader.Candidate;
import org.jline.reader.EOFError;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.Parser;
import org.jline.reader.UserInterruptException;
import org.jline.terminal.Terminal;
import org.jline.terminal.Terminal.Signal;

/** The interactive session: one thread reads, runs and prints; Ctrl-C cancels from the terminal's signal thread. */
final class SqlShell {
    private static final String CONTINUATION = ":-] ";

    private final SqlOptions options;
    private final SqlConnection connection;
    private final Terminal terminal;
    private final LineReader reader;
    private final ResultPrinter printer;
    private final NameCompletion completion;

    /** @param history kept across sessions */
    SqlShell(SqlOptions options, SqlConnection connection, Terminal terminal, Path history) throws IOException {
        this.options = options;
        this.connection = connection;
        this.terminal = terminal;
        this.printer = new ResultPrinter(options, connection, terminal.output(),
                new PrintStream(terminal.output(), false, StandardCharsets.UTF_8),
                true, options.switches().progress().orElse(!terminal.getType().startsWith(Terminal.TYPE_DUMB)));
        printer.loadExternals(InputStream.nullInputStream());
        this.completion = new NameCompletion(connection);
        this.reader = LineReaderBuilder.builder()
                .terminal(terminal)
                .appName("millrace")
                .parser(new StatementParser())
                .completer(this::complete)
                .history(new PrivateHistory())
                .variable(LineReader.DISABLE_COMPLETION, !options.switches().completes())
                .option(LineReader.Option.CASE_INSENSITIVE, true)
                .variable(LineReader.SECONDARY_PROMPT_PATTERN, CONTINUATION)
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                .option(LineReader.Option.HISTORY_IGNORE_SPACE, false)
                .build();
        try {
            PrivateHistory.prepare(history);
            if (!Files.exists(history) || Files.isRegularFile(history)) { // trimming a long history replaces the file
                reader.setVariable(LineReader.HISTORY_FILE, history);
            }
        } catch (IOException e) {
            terminal.writer()
                    .println("The history is not saved: cannot write " + history
                            + ". Choose another file with --history_file.");
        }
    }

    private void complete(LineReader editor, ParsedLine line, List<Candidate> candidates) {
        try {
            for (String name : completion.candidates(new TypedWord(line.line(), line.cursor()),
                    connection.currentDatabase())) {
                // No space is added: a dot, a comma or a bracket may follow.
                candidates.add(new Candidate(name, name, null, null, null, null, false));
            }
        } catch (ClientFailure e) {
            editor.printAbove("Cannot complete: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    int run() throws InterruptedException {
        PrintWriter text = terminal.writer();
        text.println("Connected to " + options.host() + ":" + options.port() + " as user " + options.user()
                + ". End a statement with ; (or \\G for vertical output). Tab completes, Ctrl-C cancels, exit quits.");
        while (true) {
            String input;
            try {
                input = reader.readLine(options.host() + " :) ");
            } catch (UserInterruptException e) {
                continue; // Ctrl-C at the prompt drops the line
            } catch (EndOfFileException e) {
                break;
            }
            if (TypedStatement.isExit(input)) {
                break;
            }
            boolean vertical = TypedStatement.isVertical(input);
            for (String statement : SqlScript.split(TypedStatement.withoutVertical(input))) {
                if (!runOne(statement, vertical)) {
                    break;
                }
            }
        }
        text.println("Bye.");
        text.flush();
        return 0;
    }

    /** @return false if it failed, so that the statements after it are not run */
    private boolean runOne(String statement, boolean vertical) throws InterruptedException {
        PrintWriter text = terminal.writer();
        Terminal.SignalHandler before = terminal.handle(Signal.INT, signal -> connection.cancel());
        completion.forget();
        try {
            text.println();
            text.flush();
            printer.run(statement, vertical, null).ifPresentOrElse(outcome -> {
                text.println(outcome.hasRows() ? "" : "Ok.\n");
                text.println(outcome.summary().describe(outcome.hasRows(), outcome.elapsedSeconds()));
            }, () -> text.println("The pager was closed before the end of the result."));
            return true;
        } catch (ClientFailure e) {
            text.println(e.getMessage());
            return false;
        } finally {
            terminal.handle(Signal.INT, before);
            if (connection.takeSessionLost()) {
                text.println(
                        "The session has expired on the server: changes made by USE and SET are reset.");
            }
            text.println();
            text.flush();
        }
    }

    /** Enter ends a line, and a statement only when it is complete. */
    private static final class StatementParser implements Parser {
        @Override
        public ParsedLine parse(String line, int cursor, ParseContext context) {
            if (context == ParseContext.ACCEPT_LINE && !TypedStatement.isComplete(line)
                    && !TypedStatement.isExit(line)) {
                throw new EOFError(-1, -1, "the statement has no end yet");
            }
            return new TypedWord(line, cursor);
        }
    }

    /** Saves the history. The caller that opened the terminal closes it. */
    void close() throws IOException {
        reader.getHistory().save();
    }
}
