package io.millrace.server.login;

import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.credential.Networks;
import io.millrace.catalog.access.credential.Password;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.audit.AuditTrail;
import io.millrace.server.config.User;
import io.millrace.server.login.token.IssuedTokens;
import io.millrace.server.login.token.IssuerPages;
import io.millrace.sql.settings.SettingValues;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;

/** Logins of a node that has only the users of a configuration: no directory, no issuer of tokens and no audit trail. */
public final class ConfiguredLogins {
    private ConfiguredLogins() {}

    public static Authentication of(Map<String, User> users) {
        IssuerPages noIssuer = address -> {
            throw new IOException("no issuer at " + address);
        };
        IssuedTokens tokens = new IssuedTokens(Optional::empty, noIssuer, InstantSource.system());
        return new Authentication(() -> users, () -> Directory.EMPTY, tokens::verify, () -> false, AuditTrail.NONE,
                InstantSource.system(), Ticker.SYSTEM, Meters.NONE);
    }

    /** As a node without a section {@code users}: user default, without a password, on this machine alone. */
    public static Authentication ofThisMachine() {
        return of(Map.of("default", new User(Password.NONE, Networks.THIS_MACHINE, SettingValues.DEFAULTS)));
    }
}
