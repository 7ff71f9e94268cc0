package io.millrace.deploy.cli;

import io.millrace.api.terminal.CommandLine;
import io.millrace.api.terminal.OptionParser;
import io.millrace.api.terminal.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/** Runs a tool of the distribution or a benchmark as a command. */
public final class Tool {
    public static final int OK = 0;
    public static final int FAILED = 1;
    public static final int USAGE = 2;

    /** What a command does with its options; the result is the exit status. */
    @FunctionalInterface
    public interface Body {
        int run(CommandLine options) throws IOException, InterruptedException;
    }

    private Tool() {}

    /**
     * Runs a command: parses, answers {@code --help} with the resource {@code help/<name>.txt}, turns exceptions into sentences on
     * {@code err}.
     *
     * @param command
     *            as people type it, {@code millrace demo} or {@code ./jmh/compare}; its last word is the name
     * @return the exit status
     */
    public static int run(String command, Set<String> flags, Set<String> valued, String[] args, PrintStream out,
            PrintStream err,
            Body body) {
        if (OptionParser.asksForHelp(args)) {
            out.print(help(command.substring(Math.max(command.lastIndexOf(' '), command.lastIndexOf('/')) + 1)));
            return OK;
        }
        try {
            return body.run(new OptionParser(flags, valued).parse(args));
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
            err.println("millrace " + command + ": interrupted");
            return FAILED;
        }
    }

    private static String help(String name) {
        try (InputStream text = Tool.class.getResourceAsStream("/io/millrace/deploy/help/" + name + ".txt")) {
            if (text == null) {
                throw new IllegalStateException("no help text for " + name);
            }
            return new String(text.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            throw new IllegalStateException("help text for " + name, unreadable);
        }
    }
}
