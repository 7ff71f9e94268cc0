package io.millrace.database.table.s3;

import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.database.table.definition.S3Endpoint;
import io.millrace.database.table.definition.S3Endpoints;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.s3.S3Address;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The way from an address and credentials that a user gives to an {@link S3Endpoint}. {@link #check} or {@link #keysOf} asks what the
 * user may do, and {@link #endpoint} what the configuration allows at that moment. Any thread.
 */
public record S3Access(Supplier<S3Endpoints> endpoints, Supplier<Map<String, NamedCollection>> collections) {
    /**
     * For a place that the statement spells out.
     *
     * @param access READ or WRITE
     * @throws UserException ACCESS_DENIED (497), READONLY (164)
     */
    public S3Place check(S3Place place, Privilege access, Principal principal) {
        principal.require(Need.source(access, Privilege.S3));
        // As with brokers and registries, only a user who may write chooses the hosts that the node connects to.
        if (principal.isReadOnly() && !endpoints.get().isConfigured(address(place.at(place.fixedUrl())))) {
            throw new UserException(ErrorCode.READONLY, "A read-only user, and so a request by HTTP GET, can reach S3"
                    + " only through a named collection, an endpoint of the section s3, or a host of remote_url_allow_hosts");
        }
        return place;
    }

    /**
     * The keys of a named collection with those that the statement overrides, for {@link S3Place#of}. The collection's credentials open
     * only what lies below its URL, and are never mixed with those of the statement.
     *
     * @param access READ or WRITE
     * @throws UserException ACCESS_DENIED (497), READONLY (164), BAD_ARGUMENTS (36)
     */
    public Map<String, String> keysOf(String name, Map<String, String> overrides, Privilege access,
            QueryContext context) {
        context.principal().require(Need.source(access, Privilege.S3));
        context.principal().require(new Need(Privilege.NAMED_COLLECTION, GrantTarget.named(name)));
        NamedCollection collection = Optional.ofNullable(collections.get().get(name))
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                        "There is no named collection " + name + ". A URL needs single quotes"));
        boolean byDefault = context.settings().get(QuerySettings.ALLOW_NAMED_COLLECTION_OVERRIDE_BY_DEFAULT);
        overrides.keySet().forEach(key -> collection.requireOverridable(key, byDefault));

        Map<String, String> keys = keysOf(collection, overrides);
        if (leaves(collection, keys)) {
            check(S3Place.of(keys).inStyleOf(context.settings()), access, context.principal());
        }
        return keys;
    }

    /** The same for a stored definition, whose author has had the grants. */
    public static Map<String, String> keysOf(NamedCollection collection, Map<String, String> overrides) {
        Map<String, String> keys = new TreeMap<>();
        collection.entries().forEach((key, entry) -> keys.put(key, Settings.text(entry.value())));
        boolean logsInItself = S3Place.isUnsigned(overrides)
                || S3Place.CREDENTIALS.stream().anyMatch(overrides::containsKey);
        if (logsInItself) {
            keys.keySet().removeAll(S3Place.CREDENTIALS);
            keys.remove(S3Place.NO_SIGN);
        }
        keys.putAll(overrides);
        if (keys.getOrDefault("url", "").isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Named collection " + collection.name() + " has no key url");
        }
        if (leaves(collection, keys) && !logsInItself && S3Place.CREDENTIALS.stream().anyMatch(keys::containsKey)) {
            throw new UserException(ErrorCode.ACCESS_DENIED, "The credentials of named collection " + collection.name()
                    + " are used only below its own url. Give filename instead of url, or credentials of your own");
        }
        return keys;
    }

    /** Whether the keys have a URL outside the collection's. By the text: a step '..' is refused when the URL is read. */
    public static boolean leaves(NamedCollection collection, Map<String, String> keys) {
        String ownUrl = collection.text("url").orElse("");
        String url = keys.getOrDefault("url", "");
        return !url.equals(ownUrl) && !(ownUrl.matches("\\w+://[^/].*") && url.startsWith(S3Place.asFolder(ownUrl)));
    }

    /** Throws what {@link #endpoint} would. */
    public void requireAllowed(S3Place place) {
        var _ = endpoint(place);
    }

    public S3Address address(S3Place place) {
        return endpoints.get().address(place.url(), place.style());
    }

    /**
     * The objects below the place's URL, which has no wildcards. Its store follows no redirect to another host.
     *
     * @throws UserException the URL is malformed; see also {@link S3Endpoints#resolve}
     */
    public S3Endpoint endpoint(S3Place place) {
        S3Endpoint allowed = endpoints.get().resolve(address(place), place.credentials());
        return new S3Endpoint(allowed.address(), allowed.login(), place.region().or(allowed::region),
                allowed.options());
    }
}
