package io.millrace.client.admin;

import com.google.protobuf.Message;
import io.millrace.api.terminal.TextTable;
import java.io.PrintStream;
import java.util.List;

/** What a command prints: lines for people, or with {@code --json} only the answers. */
final class AdminOutput {
    private static final String CLEAR_LINE = "\r\u001B[K";

    private final AdminOptions options;
    private final PrintStream out;
    private final PrintStream err;
    private final boolean isTerminal;

    AdminOutput(AdminOptions options, PrintStream out, PrintStream err, boolean isTerminal) {
        this.options = options;
        this.out = out;
        this.err = err;
        this.isTerminal = isTerminal;
    }

    /** The answer as JSON, or else the lines that describe it. */
    void print(Message answer, List<String> lines) {
        if (options.isJson) {
            out.println(Json.document(answer, options.watch().isPresent()));
        } else {
            lines.forEach(line -> out.println(TextTable.oneLine(line)));
        }
    }

    void say(String line) {
        forPeople(out, line + System.lineSeparator());
    }

    /** A hint on standard error. */
    void hint(String line) {
        forPeople(err, line + System.lineSeparator());
    }

    /** A failure on standard error, also with {@code --json}. */
    void complain(String line) {
        err.println("millrace admin: " + line);
    }

    /** On a terminal the bar stays until {@link #clearBar}. Elsewhere it is a line of its own, if one is due. */
    void drawBar(String bar, boolean isLineDue) {
        if (isTerminal) {
            forPeople(out, bar);
        } else if (isLineDue) {
            say(bar);
        }
    }

    void clearBar() {
        if (isTerminal) {
            forPeople(out, CLEAR_LINE);
        }
    }

    private void forPeople(PrintStream stream, String text) {
        if (!options.isJson) {
            stream.print(text);
            stream.flush();
        }
    }
}
