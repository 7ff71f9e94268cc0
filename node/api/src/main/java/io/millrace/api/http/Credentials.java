package io.millrace.api.http;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;

/** A name and the password that is offered with it, maybe empty. Never printed. */
public record Credentials(String user, String password) {
    /** The user when no name is given. */
    public static final String DEFAULT_USER = "default";

    public Credentials {
        user = user.isEmpty() ? DEFAULT_USER : user;
    }

    /**
     * What a header {@code Authorization: Basic …} carries.
     *
     * @throws UserException AUTHENTICATION_FAILED (516) for another scheme, and for what is not Base64
     */
    public static Credentials ofBasic(String authorization) {
        String[] parts = authorization.strip().split(" +", 2);
        if (parts.length != 2 || !parts[0].toLowerCase(Locale.ROOT).equals("basic")) {
            throw new UserException(ErrorCode.AUTHENTICATION_FAILED,
                    "Invalid authentication: '" + (parts.length == 2 ? parts[0] : "")
                            + "' HTTP Authorization scheme is not supported; use Basic or Bearer");
        }
        String decoded;
        try {
            decoded = new String(Base64.getDecoder().decode(parts[1].strip()), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new UserException(ErrorCode.AUTHENTICATION_FAILED,
                    "Invalid authentication: the Authorization header is not Base64", e);
        }
        int colon = decoded.indexOf(':');
        return colon < 0 ? new Credentials(decoded, "")
                : new Credentials(decoded.substring(0, colon), decoded.substring(colon + 1));
    }

    /** The value of such a header. */
    public String toBasic() {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String toString() {
        return user + ":***";
    }
}
