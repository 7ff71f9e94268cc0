package io.millrace.server.config;

import io.millrace.catalog.access.DirectGrants;
import io.millrace.catalog.access.NameSet;
import io.millrace.catalog.access.ProfileElements;
import io.millrace.catalog.access.credential.Origin;
import io.millrace.catalog.definition.Catalog;
import io.millrace.database.system.AccessListing;
import io.millrace.database.system.ListedUser;
import io.millrace.database.system.ListedUser.Login;
import io.millrace.sql.access.Identity;
import io.millrace.sql.syntax.UserClauses.Host;
import io.millrace.sql.syntax.UserClauses.HostKind;
import io.millrace.sql.syntax.UserClauses.MethodKind;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/** Describes the users of the configuration as SQL would have made them. Pure. */
public final class ListedUsers {
    private ListedUsers() {}

    public static List<ListedUser> of(NodeConfig config) {
        Map<String, String> profiles = config.access().profiles().ofUser();
        return config.users()
                .entrySet()
                .stream()
                .map(each -> listed(each.getKey(), each.getValue(), Optional.ofNullable(profiles.get(each.getKey()))))
                .toList();
    }

    private static ListedUser listed(String name, User user, Optional<String> profile) {
        Identity.Configured identity = user.identity(name);
        return new ListedUser(UUID.nameUUIDFromBytes(("user " + name).getBytes(StandardCharsets.UTF_8)), name,
                AccessListing.CONFIGURED, logins(user),
                user.networks().origins().stream().map(ListedUsers::host).toList(),
                NameSet.ALL, user.database().equals(Catalog.DEFAULT_DATABASE) ? "" : user.database(), NameSet.ALL,
                new ProfileElements(profile.stream().toList(), List.of()), new DirectGrants(identity.grants(),
                        identity.roles().stream().collect(Collectors.toMap(role -> role, _ -> false))));
    }

    private static List<Login> logins(User user) {
        if (!user.certificates().isEmpty()) {
            return user.certificates().stream().map(Login::of).toList();
        }
        MethodKind kind = user.isOpen() ? MethodKind.NO_PASSWORD : switch (user.password().kind()) {
            case PLAIN -> MethodKind.PLAINTEXT_PASSWORD;
            case SHA256_HEX -> MethodKind.SHA256_PASSWORD;
            case DOUBLE_SHA1_HEX -> MethodKind.DOUBLE_SHA1_PASSWORD;
            case BCRYPT -> MethodKind.BCRYPT_PASSWORD;
        };
        return List.of(new Login(kind, List.of(), Optional.empty()));
    }

    private static Host host(Origin origin) {
        return switch (origin) {
            case Origin.Anywhere _ -> new Host(HostKind.ANY, "");
            case Origin.Local _ -> new Host(HostKind.LOCAL, "");
            case Origin.Host host -> new Host(HostKind.NAME, host.name());
            case Origin.HostPattern host -> new Host(HostKind.REGEXP, host.pattern());
            case Origin.HostLike host -> new Host(HostKind.LIKE, host.pattern());
            case Origin.Network network when network.prefixBits() == 0 -> new Host(HostKind.ANY, "");
            case Origin.Network network -> new Host(HostKind.IP, text(network));
        };
    }

    private static String text(Origin.Network network) {
        String digits = "%032x".formatted(network.address());
        // Java gives an IPv4 address for the IPv6 one that stands for it.
        InetAddress address = InetAddress.ofLiteral(digits.replaceAll("(.{4})(?=.)", "$1:"));
        int bits = network.prefixBits() - (128 - 8 * address.getAddress().length);
        return NetUtil.toAddressString(address) + (network.prefixBits() == 128 ? "" : "/" + bits);
    }
}
