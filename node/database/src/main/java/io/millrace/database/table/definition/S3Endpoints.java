package io.millrace.database.table.definition;

import io.millrace.storage.s3.S3Address;
import io.millrace.storage.s3.S3Login;
import io.millrace.storage.s3.S3Options;
import io.millrace.storage.s3.S3UriStyle;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the configuration says about the addresses in S3 that statements may name. Pure.
 *
 * @param named        the section {@code s3}: the only places where the node's own credentials are used
 * @param allowedHosts {@code remote_url_allow_hosts}; if it is empty, every host is allowed
 * @param options      for addresses outside the named ones
 */
public record S3Endpoints(List<S3Endpoint> named, AllowedHosts allowedHosts, S3Options options) {
    public static final S3Endpoints NONE = new S3Endpoints(List.of(), AllowedHosts.NONE, S3Options.USUAL);

    public S3Endpoints {
        named = List.copyOf(named);
    }

    /** @param asked with AUTO, a host that an endpoint has is read in that endpoint's style */
    public S3Address address(String url, S3UriStyle asked) {
        return S3Address.parse(url,
                Stream.concat(Stream.of(asked), named.stream().map(each -> each.address().styleOf(url)))
                        .filter(style -> style != S3UriStyle.AUTO)
                        .findFirst()
                        .orElse(S3UriStyle.AUTO));
    }

    /** Whether the configuration names this address, or its host. */
    public boolean isConfigured(S3Address address) {
        return allowedHosts.allows(address.host(), address.port()) || around(address).isPresent();
    }

    /**
     * How to log in at an address that a statement has named.
     *
     * @param credentials none, {@code NOSIGN}, or a key, a secret and perhaps a token
     * @throws UserException UNACCEPTABLE_URL (491) for a host that is not allowed; ACCESS_DENIED (497) without credentials at an address
     *                       that the configuration does not name
     */
    public S3Endpoint resolve(S3Address address, List<String> credentials) {
        Optional<S3Endpoint> configured = around(address);
        if (configured.isEmpty() && !allowedHosts.equals(AllowedHosts.NONE)
                && !allowedHosts.allows(address.host(), address.port())) {
            throw new UserException(ErrorCode.UNACCEPTABLE_URL,
                    "The host " + address.host() + ":" + address.port() + " is not in remote_url_allow_hosts");
        }
        // Amazon's client would make another host of it than the one that was checked.
        if (configured.isEmpty() && address.bucket().startsWith("arn:")) {
            throw new UserException(ErrorCode.UNACCEPTABLE_URL,
                    "An ARN cannot stand for the bucket in " + address.url());
        }
        S3Login login = !credentials.isEmpty() ? login(credentials)
                : configured.map(S3Endpoint::login)
                        .orElseThrow(() -> new UserException(ErrorCode.ACCESS_DENIED,
                                "The node does not use its own credentials for " + address.url()
                                        + ". Write 'key', 'secret' after the URL, or 'NOSIGN' for a public bucket, or name"
                                        + " the bucket as an endpoint in the section s3 of the configuration."
                                        + " s3_allow_server_credentials_in_user_queries = 1 is not supported"));
        return new S3Endpoint(address, login, configured.flatMap(S3Endpoint::region),
                configured.map(S3Endpoint::options).orElse(options));
    }

    private Optional<S3Endpoint> around(S3Address address) {
        return named.stream()
                .filter(each -> each.address().contains(address))
                .max(Comparator.comparingInt(each -> each.address().folder().length()));
    }

    private static S3Login login(List<String> credentials) {
        if (credentials.size() == 1 && credentials.getFirst().equalsIgnoreCase("NOSIGN")) {
            return new S3Login.Anonymous();
        }
        if (credentials.size() == 1 || credentials.get(0).isBlank() || credentials.get(1).isBlank()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "After the URL, S3 takes a key and a secret, or 'NOSIGN'");
        }
        return new S3Login.Keys(credentials.get(0), credentials.get(1),
                credentials.size() > 2 ? credentials.get(2) : "");
    }
}
