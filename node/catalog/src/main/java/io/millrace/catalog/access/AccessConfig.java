package io.millrace.catalog.access;

import io.millrace.sql.access.Identity;
import java.util.Map;

/**
 * What the node's configuration says about access, as it is at one moment.
 *
 * @param readsWithoutPolicy whether a user whom no permissive policy of a table names sees its rows
 * @param hasTokens          whether tokens let users in, who then have roles that no stored user lists
 */
public record AccessConfig(Map<String, Identity.Configured> users, boolean readsWithoutPolicy, boolean hasTokens,
        ConfiguredProfiles profiles) {
    public static final AccessConfig NONE = new AccessConfig(Map.of(), false, false);

    public AccessConfig {
        users = Map.copyOf(users);
    }

    /** Without profiles. */
    public AccessConfig(Map<String, Identity.Configured> users, boolean readsWithoutPolicy, boolean hasTokens) {
        this(users, readsWithoutPolicy, hasTokens, ConfiguredProfiles.NONE);
    }
}
