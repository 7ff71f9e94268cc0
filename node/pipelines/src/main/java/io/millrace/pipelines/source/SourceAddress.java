package io.millrace.pipelines.source;

import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.database.table.definition.AllowedHosts;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * How to reach a source database, as a named collection says it. Every component may be a secret.
 *
 * @param database empty for MySQL, whose tables are named with their database
 * @param slot the connector's replication slot in PostgreSQL; empty if the collection does not name it
 * @param publication the connector's publication in PostgreSQL; empty if the collection does not name it
 */
public record SourceAddress(Engine engine, String host, int port, String database, String user, String password,
        SslMode sslMode, String slot, String publication) {

    private static final List<String> KEYS = List.of("engine", "host", "port", "database", "user", "password",
            "sslmode",
            "slot", "publication");
    /** A driver puts the host into a URL, where other characters could add options. */
    private static final Pattern HOST = Pattern.compile("[\\w.-]+|\\[[0-9a-fA-F:.]+]");

    public enum Engine {
        POSTGRESQL(5432, Privilege.POSTGRES), MYSQL(3306, Privilege.MYSQL);

        private final int usualPort;
        private final Privilege privilege;

        Engine(int usualPort, Privilege privilege) {
            this.usualPort = usualPort;
            this.privilege = privilege;
        }
    }

    /** As PostgreSQL's clients name them. */
    public enum SslMode {
        DISABLE, PREFER, REQUIRE, VERIFY_FULL
    }

    /**
     * Reads the address in a named collection, for a user who must be allowed to use it.
     *
     * @param allowed {@code remote_url_allow_hosts}. If it is empty, every host is allowed
     * @throws UserException if a grant or the collection is missing, or the collection has a wrong key
     */
    public static SourceAddress of(String name, Map<String, NamedCollection> collections, Principal user,
            AllowedHosts allowed) {
        user.require(new Need(Privilege.NAMED_COLLECTION, GrantTarget.named(name)));
        SourceAddress address = of(
                Optional.ofNullable(collections.get(name)).orElseThrow(() -> NamedCollection.missing(name)));
        user.require(Need.source(Privilege.READ, address.engine.privilege));
        if (!allowed.equals(AllowedHosts.NONE) && !allowed.allows(address.host, address.port)) {
            throw new UserException(ErrorCode.UNACCEPTABLE_URL,
                    "The host of the named collection " + name + " is not in remote_url_allow_hosts");
        }
        return address;
    }

    static SourceAddress of(NamedCollection collection) {
        for (String key : collection.entries().keySet()) {
            if (!KEYS.contains(key)) {
                throw bad(collection, "has the key " + key + ". It takes " + String.join(", ", KEYS));
            }
        }
        UnaryOperator<String> text = key -> collection.text(key).orElse("");
        Engine engine = choice(collection, "engine",
                text.apply("port").equals("3306") ? Engine.MYSQL : Engine.POSTGRESQL);
        if (!HOST.matcher(text.apply("host")).matches() || text.apply("user").isEmpty()
                || (engine == Engine.POSTGRESQL && text.apply("database").isEmpty())) {
            throw bad(collection,
                    "needs a host without a port, a user, and for PostgreSQL a database. For MySQL, set engine = 'mysql'");
        }
        String port = collection.text("port").orElse(Integer.toString(engine.usualPort));
        if (!port.matches("[1-9]\\d{0,4}") || Integer.parseInt(port) > 65_535) {
            throw bad(collection, "needs a port from 1 to 65535");
        }
        return new SourceAddress(engine, text.apply("host"), Integer.parseInt(port), text.apply("database"),
                text.apply("user"),
                text.apply("password"), choice(collection, "sslmode", SslMode.PREFER), text.apply("slot"),
                text.apply("publication"));
    }

    private static <E extends Enum<E>> E choice(NamedCollection collection, String key, E usual) {
        List<E> all = List.of(usual.getDeclaringClass().getEnumConstants());
        String given = collection.text(key).orElse(word(usual));
        return all.stream()
                .filter(each -> word(each).equalsIgnoreCase(given))
                .findFirst()
                .orElseThrow(
                        () -> bad(collection, "takes as " + key + " only "
                                + all.stream().map(SourceAddress::word).collect(Collectors.joining(", "))));
    }

    static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static UserException bad(NamedCollection collection, String why) {
        return new UserException(ErrorCode.BAD_ARGUMENTS,
                "The named collection " + collection.name() + " of a mirror's source " + why);
    }

    /** @throws UserException if the source does not answer, or refuses the login */
    public SourceConnection connect() {
        return switch (engine) {
            case POSTGRESQL -> new PostgreSqlConnection(this);
            case MYSQL -> new MySqlConnection(this);
        };
    }

    /** Returns a driver's failure as an error for the user, without the collection's values. The cause is left out, because nothing says what it may quote. */
    UserException failure(Throwable cause) {
        String message = Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName())
                .lines()
                .findFirst()
                .orElse("");
        for (String secret : List.of(password, host, user, database)) {
            message = secret.isEmpty() ? message
                    : message.replaceAll("(?<!\\w)" + Pattern.quote(secret) + "(?!\\w)", "[HIDDEN]");
        }
        return new UserException(
                engine == Engine.MYSQL ? ErrorCode.ALL_CONNECTION_TRIES_FAILED
                        : ErrorCode.POSTGRESQL_CONNECTION_FAILURE,
                "The source cannot be read: " + message);
    }

    @Override
    public String toString() {
        return "SourceAddress[" + engine + "]";
    }
}
