package io.millrace.deploy.cli;

import io.millrace.api.terminal.Arguments;
import io.millrace.api.terminal.UsageException;
import java.io.IOException;
import java.io.PrintStream;
import picocli.CommandLine.Command;

/** Runs a tool of the distribution or a benchmark as a command. */
public final class Tool {
    public static final int OK = 0;
    public static final int FAILED = 1;
    public static final int USAGE = 2;

    /** What a command does with its options; the result is the exit status. */
    @FunctionalInterface
    public interface Body<T> {
        int run(T options) throws IOException, InterruptedException;
    }

    private Tool() {}

    /**
     * Reads the arguments into {@code options}, answers {@code --help}, prints exceptions as plain messages, and ends the process.
     *
     * @param options has picocli's annotations; its name is the command as people type it
     */
    public static <T> void exit(T options, String[] args, Body<T> body) {
        System.exit(run(options, args, System.out, System.err, body));
    }

    /** @return the exit status */
    static <T> int run(T options, String[] args, PrintStream out, PrintStream err, Body<T> body) {
        if (Arguments.asksForHelp(args)) {
            Arguments.help(Arguments.spec(options, false)).usage(out);
            return OK;
        }
        String command = options.getClass().getAnnotation(Command.class).name();
        try {
            return body.run(Arguments.read(options, args));
        } catch (UsageException wrong) {
            err.println(command + ": " + wrong.getMessage());
            err.println("'" + command + " --help' explains the options.");
            return USAGE;
        } catch (CommandException failed) {
            err.println(command + ": " + failed.getMessage());
            return FAILED;
        } catch (IOException failed) {
            err.println(command + ": " + failed);
            return FAILED;
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            err.println(command + ": interrupted");
            return FAILED;
        }
    }
}
