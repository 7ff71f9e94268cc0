package io.millrace.lake.api;

import java.net.URI;
import java.util.Optional;

/** Who the client of a REST catalog is. */
public sealed interface CatalogLogin {
    record None() implements CatalogLogin {}

    record Bearer(String token) implements CatalogLogin {
        @Override
        public String toString() {
            return "Bearer[hidden]";
        }
    }

    /**
     * OAuth2's client credentials.
     *
     * @param scope    empty for {@code catalog}
     * @param tokenUrl without it, the catalog's own {@code /v1/oauth/tokens}
     */
    record Client(String id, String secret, String scope, Optional<URI> tokenUrl) implements CatalogLogin {
        @Override
        public String toString() {
            return "Client[hidden]";
        }
    }
}
