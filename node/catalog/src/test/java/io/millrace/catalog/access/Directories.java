package io.millrace.catalog.access;

import io.millrace.catalog.access.change.AccessChange;
import io.millrace.coordination.time.Ticker;
import io.millrace.sql.access.Identity;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.values.error.UserException;
import java.time.InstantSource;
import java.util.Map;
import java.util.UUID;

/** A directory that a test changes by statements, beside the configuration's users {@code default} and {@code etl}. No passwords. */
public final class Directories {
    public static final AccessConfig CONFIG = new AccessConfig(
            Map.of("default", Identity.Configured.unrestricted("default", true), "etl",
                    Identity.Configured.unrestricted("etl", false)),
            false, false);

    public AccessConfig config = CONFIG;
    public Directory directory = Directory.EMPTY;
    private int count;

    public static AccessChange change(String statement, Principal author, AccessConfig config, int seed) {
        return new AccessChange((AccessStatement) SqlParser.parse(statement).statement(), author, "d",
                new UUID(0, seed), AccessChange.Logins.NONE, AccessChange.Outsiders.of(config));
    }

    public Directories admin(String... statements) {
        return as("default", statements);
    }

    public Directories as(String user, String... statements) {
        for (String statement : statements) {
            directory = change(statement, principal(user), config, count++).apply(directory);
        }
        return this;
    }

    /** The code and the message. */
    public String refusal(String user, String statement) {
        try {
            as(user, statement);
        } catch (UserException e) {
            return e.code().number() + " " + e.getMessage();
        }
        throw new AssertionError(user + " could run " + statement);
    }

    public Principal principal(String user) {
        return new Principals(() -> directory, () -> config, () -> true, Ticker.SYSTEM, InstantSource.system())
                .definer(user);
    }

    public boolean maySelect(String user, String table) {
        return principal(user).may(new Need(Privilege.SELECT, GrantTarget.table("d", table)));
    }
}
