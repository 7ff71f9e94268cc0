package io.millrace.server.zkrecovery;

import io.millrace.catalog.access.DirectGrants;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.Grantee;
import io.millrace.sql.access.GrantListing;
import io.millrace.sql.syntax.SqlText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The users and roles after a rollback of ZooKeeper. Nodes that differ may be of two histories, and nothing tells which statement came
 * last. So a grantee keeps only what every node gives it, and no REVOKE or DROP is undone. Pure.
 *
 * @param withdrawn the statements that would give back what is lost
 */
record CommonRights(Directory directory, List<String> withdrawn) {
    static CommonRights of(Directory kept, List<Directory> others) {
        Directory directory = kept;
        List<String> withdrawn = new ArrayList<>();
        for (Grantee each : kept.grantees().sorted(Comparator.comparing(Grantee::name)).toList()) {
            DirectGrants common = others.stream()
                    .map(other -> other.grantee(each.name())
                            .filter(same -> same.id().equals(each.id()))
                            .map(Grantee::directGrants)
                            .orElse(DirectGrants.NONE))
                    .reduce(each.directGrants(), CommonRights::intersect);
            if (!common.equals(each.directGrants())) {
                directory = directory.with(each.with(common));
                giveBack(each, common).forEach(withdrawn::add);
            }
        }
        return new CommonRights(directory, withdrawn);
    }

    private static DirectGrants intersect(DirectGrants one, DirectGrants other) {
        Map<String, Boolean> roles = new HashMap<>(one.roles());
        roles.keySet().retainAll(other.roles().keySet());
        roles.replaceAll((role, hasAdminOption) -> hasAdminOption && other.roles().getOrDefault(role, false));
        return new DirectGrants(one.grants().intersect(other.grants()), roles);
    }

    private static Stream<String> giveBack(Grantee before, DirectGrants after) {
        Stream<String> grants = GrantListing
                .statements(before.directGrants().grants().minus(after.grants()), before.name())
                .stream()
                .map(SqlText::format);
        return Stream.concat(grants, before.directGrants()
                .roles()
                .entrySet()
                .stream()
                .filter(role -> !after.roles().entrySet().contains(role))
                .map(role -> "GRANT " + SqlText.identifier(role.getKey()) + " TO " + SqlText.identifier(before.name())
                        + (role.getValue() ? " WITH ADMIN OPTION" : "")));
    }
}
