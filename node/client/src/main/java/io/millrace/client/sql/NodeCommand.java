package io.millrace.client.sql;

import io.millrace.api.terminal.Arguments;
import io.millrace.api.terminal.UsageException;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** Runs a command that speaks SQL with a node, and gives it the connection options, login and settings of {@code millrace sql}. */
public final class NodeCommand {
    /** What a command does once its arguments are read. */
    public interface Work {
        /**
         * @param given the command's own options
         * @param words the arguments that belong to no option
         * @return the exit status
         */
        int run(ParseResult given, List<String> words, NodeSession node)
                throws ClientFailure, IOException, InterruptedException;
    }

    private NodeCommand() {}

    /**
     * The command with the shared options, for completion.
     *
     * @param command a {@link CommandSpec} or an annotated object, with the command's own options; it is changed
     */
    public static CommandSpec spec(Object command) {
        CommandSpec spec = Arguments.spec(command, false);
        var _ = new SqlArguments(spec);
        return spec;
    }

    /**
     * Prints the help or does the work, and prints what fails.
     *
     * @param command as for {@link #spec}
     * @return the exit status: the work's, or 1 after a failure, or 2 after a {@link UsageException}
     */
    public static int run(Object command, String[] args, PrintStream out, PrintStream err, Work work) {
        try {
            CommandSpec spec = Arguments.spec(command, false);
            SqlArguments line = new SqlArguments(spec);
            if (List.of(args).contains("--help") || List.of(args).contains("-?")) {
                Arguments.help(spec).usage(out);
                return 0;
            }
            ParseResult given = line.parse(List.of(args));
            try (NodeSession node = new NodeSession(SqlOptions.of(line, List.of(), System.getenv()),
                    line.connectionWords())) {
                return work.run(given, line.operands(), node);
            }
        } catch (UsageException e) {
            err.println(e.getMessage());
            return 2;
        } catch (ClientFailure e) {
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
        } finally {
            out.flush();
        }
    }
}
