package io.millrace.client.login;

import io.millrace.api.terminal.UsageException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Where the bearer token comes from. One in the environment counts only if the command line names no user and no password. */
public record TokenSource(Optional<String> text, Optional<String> file) {
    public static final String TEXT_HELP = "log in with this token; others may see it in the list of processes";
    public static final String FILE_HELP = "read the token from FILE, anew for each request; the default is"
            + " MILLRACE_JWT in the environment";
    private static final String VARIABLE = "MILLRACE_JWT";

    /** @throws UsageException with a sentence for the user, when there are two */
    public TokenSource {
        if (text.isPresent() && file.isPresent()) {
            throw new UsageException("--jwt-file and --jwt cannot be used together");
        }
    }

    /**
     * What gives the header {@code Authorization}, if there is a token. A file is read each time, because tokens are short-lived.
     *
     * @param hasOtherLogin whether the command names a user or a password
     * @throws UsageException with a sentence for the user, also from the result
     */
    public Optional<Supplier<String>> authorization(boolean hasOtherLogin, Map<String, String> environment) {
        if (hasOtherLogin) {
            if (text.isPresent() || file.isPresent()) {
                throw new UsageException("A token names its user; leave out --user and the password");
            }
            return Optional.empty();
        }
        if (file.isPresent()) {
            return Optional.of(() -> header(PasswordSource.content("--jwt-file", file.get())));
        }
        return text.or(() -> Optional.ofNullable(environment.get(VARIABLE)).filter(token -> !token.isEmpty()))
                .map(TokenSource::header)
                .map(header -> () -> header);
    }

    private static String header(String token) {
        if (!token.strip().matches("[!-~]+")) {
            throw new UsageException("The token is empty, or has a space or a character outside ASCII");
        }
        return "Bearer " + token.strip();
    }

    @Override
    public String toString() {
        return "TokenSource[file=" + file + "]";
    }
}
