package io.millrace.server.login;

import io.millrace.catalog.access.credential.Networks;
import io.millrace.server.config.User;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports at the start which users can log in without a password, and what to do about it. */
public final class UsersWithoutPassword {
    private static final Logger LOG = LoggerFactory.getLogger(UsersWithoutPassword.class);

    private UsersWithoutPassword() {}

    public static void tell(Map<String, User> users) {
        users.forEach((name, user) -> {
            if (!user.isOpen()) {
                return;
            }
            if (user.networks().equals(Networks.THIS_MACHINE)) {
                LOG.info("User {} has no password, so it can connect only from this machine. To allow"
                        + " remote connections, set users.{}.password in the configuration", name, name);
            } else {
                LOG.info("User {} has no password, and anyone can connect from {}. To"
                        + " change that, set users.{}.password in the configuration", name,
                        user.networks().equals(Networks.ALL) ? "anywhere" : "the user's networks", name);
            }
        });
    }
}
