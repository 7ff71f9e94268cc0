package io.millrace.database.feature;

import io.millrace.catalog.definition.Catalog;
import io.millrace.database.session.QueryService;
import io.millrace.database.statement.define.DdlHook;
import io.millrace.database.system.RowTable;
import io.millrace.database.system.ShardWarning;
import io.millrace.database.system.SystemTables;
import io.millrace.sql.table.TopicTables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What the features add to one start of a node. Filled by the thread {@code startup} before any table is open, and then only read. */
public final class FeatureRegistry {
    private final SystemTables systemTables;
    private final Consumer<AutoCloseable> closer;
    private final Consumer<Runnable> reloads;
    private final List<Supplier<Optional<ShardWarning>>> warnings = new ArrayList<>();
    private final List<DdlHook> ddlHooks = new ArrayList<>();
    private final List<Consumer<Catalog>> whenCatalogOpened = new ArrayList<>();
    private final List<Consumer<OpenNode>> whenOpen = new ArrayList<>();
    private final List<Consumer<QueryService>> whenServing = new ArrayList<>();
    private final Map<Class<?>, Object> provided = new HashMap<>();

    /**
     * @param closer  closes what it gets when the node stops, in reverse order
     * @param reloads runs what it gets after each reload of the configuration
     */
    public FeatureRegistry(SystemTables systemTables, Consumer<AutoCloseable> closer, Consumer<Runnable> reloads) {
        this.systemTables = systemTables;
        this.closer = closer;
        this.reloads = reloads;
    }

    public void addSystemTables(List<RowTable> tables) {
        systemTables.add(tables);
    }

    /** Adds a source of rows for {@code system.warnings}. It must not block. */
    public void addWarning(Supplier<Optional<ShardWarning>> warning) {
        warnings.add(warning);
    }

    public void addDdlHook(DdlHook hook) {
        ddlHooks.add(hook);
    }

    /**
     * Registers the one instance of a type that the node looks up, such as {@link TopicTables} or the backend of a service of the admin
     * RPC.
     */
    public <T> void provide(Class<T> type, T object) {
        if (provided.putIfAbsent(type, object) != null) {
            throw new IllegalStateException("two features provide " + type.getSimpleName());
        }
    }

    /** The action gets each new catalog once its tables are open on this node, beginning with the first. It must not block. */
    public void whenCatalogOpened(Consumer<Catalog> action) {
        whenCatalogOpened.add(action);
    }

    /** The place to add statements, and to start loops. */
    public void whenOpen(Consumer<OpenNode> action) {
        whenOpen.add(action);
    }

    /** The action runs when the node knows the cluster's tables and takes statements. */
    public void whenServing(Consumer<QueryService> action) {
        whenServing.add(action);
    }

    public void whenReloaded(Runnable action) {
        reloads.accept(action);
    }

    /** It is closed when the node stops, before everything that was started earlier. So call this in {@link #whenOpen} or later. */
    public <T extends AutoCloseable> T keep(T started) {
        closer.accept(started);
        return started;
    }

    // The node calls the methods below; features do not.

    public List<ShardWarning> warnings() {
        return warnings.stream().flatMap(warning -> warning.get().stream()).toList();
    }

    public List<DdlHook> ddlHooks() {
        return List.copyOf(ddlHooks);
    }

    public <T> Optional<T> provided(Class<T> type) {
        return Optional.ofNullable(provided.get(type)).map(type::cast);
    }

    public void catalogOpened(Catalog catalog) {
        whenCatalogOpened.forEach(action -> action.accept(catalog));
    }

    public void opened(OpenNode node) {
        whenOpen.forEach(action -> action.accept(node));
    }

    public void serving(QueryService statements) {
        whenServing.forEach(action -> action.accept(statements));
    }
}
