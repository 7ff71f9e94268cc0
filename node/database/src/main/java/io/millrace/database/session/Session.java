package io.millrace.database.session;

import io.millrace.sql.settings.SettingValues;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What USE, SET and CREATE TEMPORARY TABLE change. Owned by one request at a time. */
public final class Session {
    private final Map<String, TemporaryTable> tables;
    private final Map<String, String> parameters;
    private String database;
    private SettingValues settings = SettingValues.DEFAULTS;
    private ClientFacts client = ClientFacts.LOCAL;
    private Optional<Set<String>> chosenRoles = Optional.empty();
    private boolean knowsOfShards;
    private boolean isOfOtherNode;

    public Session(String database) {
        this(database, new HashMap<>(), new HashMap<>());
    }

    private Session(String database, Map<String, TemporaryTable> tables, Map<String, String> parameters) {
        this.parameters = parameters;
        this.database = database;
        this.tables = tables;
    }

    /** For a statement that another node has accepted and passed on. That node may be of an earlier release. */
    public static Session ofOtherNode(String database) {
        Session session = new Session(database);
        session.isOfOtherNode = true;
        return session;
    }

    public boolean isOfOtherNode() {
        return isOfOtherNode;
    }

    /** A session in another database, with the present settings and roles, and the same temporary tables and parameters. */
    public Session in(String otherDatabase) {
        Session other = new Session(otherDatabase, tables, parameters);
        other.settings = settings;
        other.chosenRoles = chosenRoles;
        return other;
    }

    public String database() {
        return database;
    }

    public void use(String database) {
        this.database = database;
    }

    /** The settings made by SET. Those of the user's profiles are read anew for each statement. */
    public SettingValues settings() {
        return settings;
    }

    public void settings(SettingValues values) {
        settings = values;
    }

    /** Takes these values where the session has none. */
    public void inherit(SettingValues values) {
        settings = values.with(settings);
    }

    /** By SET ROLE; empty for the user's default roles. */
    public Optional<Set<String>> chosenRoles() {
        return chosenRoles;
    }

    public void chooseRoles(Optional<Set<String>> roles) {
        chosenRoles = roles.map(Set::copyOf);
    }

    /** Made by {@code SET param_NAME}, name to text; live view. */
    public Map<String, String> parameters() {
        return parameters;
    }

    /** Who sends the present request. */
    public ClientFacts client() {
        return client;
    }

    public void client(ClientFacts facts) {
        client = facts;
    }

    /** Whether its user was told that a table has the rows of one shard only. */
    public boolean knowsOfShards() {
        return knowsOfShards;
    }

    public void tellOfShards() {
        knowsOfShards = true;
    }

    /** The temporary tables, by name. */
    public Map<String, TemporaryTable> tables() {
        return Collections.unmodifiableMap(tables);
    }

    /** Takes ownership, and drops an earlier table of that name. */
    public void putTable(TemporaryTable table) {
        dropTable(table.definition().name());
        tables.put(table.definition().name(), table);
    }

    public void dropTable(String name) {
        Optional.ofNullable(tables.remove(name)).ifPresent(TemporaryTable::close);
    }

    /** Gives the memory of the temporary tables back. */
    public void end() {
        List.copyOf(tables.keySet()).forEach(this::dropTable);
    }
}
