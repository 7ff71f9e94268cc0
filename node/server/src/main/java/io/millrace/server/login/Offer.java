package io.millrace.server.login;

import io.millrace.api.http.Credentials;

/** The credentials that a client presents. Never printed. */
public sealed interface Offer {
    /**
     * Neither a name nor a password: the default user, if that one needs none.
     *
     * @param how to send a password, for the message
     */
    record Nothing(String how, CertificateNames certificate) implements Offer {}

    /** @param certificate counts only beside an empty password */
    record Named(Credentials credentials, CertificateNames certificate) implements Offer {
        public Named(Credentials credentials) {
            this(credentials, CertificateNames.NONE);
        }
    }

    record Bearer(String token) implements Offer {
        @Override
        public String toString() {
            return "Bearer ***";
        }
    }

    /**
     * What a header {@code Authorization} carries.
     *
     * @throws UserException AUTHENTICATION_FAILED (516) for what is neither Basic nor Bearer
     */
    static Offer ofAuthorization(String header, CertificateNames certificate) {
        String[] words = header.strip().split(" +", 2);
        return words.length == 2 && words[0].equalsIgnoreCase("Bearer") ? new Bearer(words[1])
                : new Named(Credentials.ofBasic(header), certificate);
    }
}
