package io.millrace.client.login;

import io.millrace.api.terminal.UsageException;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Where the password comes from: the command line (visible in the process list), a file, or a prompt on the terminal. If the command line
 * names none of these, it comes from the environment.
 */
public record PasswordSource(Optional<String> text, Optional<String> file, boolean isAsked) {
    public static final String TEXT_HELP = "prompts if TEXT is omitted; others may see TEXT in the list of processes";
    public static final String FILE_HELP = "read the password from FILE; the default is MILLRACE_PASSWORD or"
            + " CLICKHOUSE_PASSWORD in the environment";
    /** Environment variables; the first that is set counts. */
    private static final List<String> VARIABLES = List.of("MILLRACE_PASSWORD", "CLICKHOUSE_PASSWORD");

    /** @throws UsageException with a sentence for the user, when there are two */
    public PasswordSource {
        if (file.isPresent() && (text.isPresent() || isAsked)) {
            throw new UsageException(
                    "--password-file and --password cannot be used together");
        }
    }

    /**
     * The password, empty if none is given.
     *
     * @param console null where there is no terminal
     * @throws UsageException with a sentence for the user, when it cannot be had
     */
    public String read(String user, Map<String, String> environment, @Nullable Console console) {
        if (isAsked) {
            if (console == null) {
                throw new UsageException("the password prompt needs a terminal; use --password-file or "
                        + VARIABLES.getFirst() + " in the environment");
            }
            char[] typed = console.readPassword("Password for user %s: ", user);
            return typed == null ? "" : new String(typed);
        }
        return file.map(path -> content("--password-file", path))
                .or(() -> text)
                .or(() -> VARIABLES.stream().filter(environment::containsKey).findFirst().map(environment::get))
                .orElse("");
    }

    /** Whether the command line names a source. */
    public boolean isGiven() {
        return text.isPresent() || file.isPresent() || isAsked;
    }

    /** Without the end of its last line, which editors and {@code echo} add. */
    static String content(String option, String file) {
        try {
            return Files.readString(Path.of(file)).replaceFirst("\\R$", "");
        } catch (IOException e) {
            throw new UsageException(option + " " + file + " cannot be read: " + e, e);
        }
    }

    /** The terminal, if standard input and output are one. */
    @SuppressWarnings("SystemConsoleNull") // Since JDK 25 it is null again when one of them is redirected.
    public static @Nullable Console terminal() {
        Console console = System.console();
        return console == null || !console.isTerminal() ? null : console;
    }

    @Override
    public String toString() {
        return "PasswordSource[file=" + file + ", isAsked=" + isAsked + "]";
    }
}
