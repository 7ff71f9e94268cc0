package io.millrace.database.table.definition;

import io.millrace.database.catalog.TableEntry;
import io.millrace.database.definer.Definers;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.text.FormatSettings;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.function.Supplier;

/**
 * What a table's defaults, keys and views are evaluated with. They belong to no session, so the server's settings count.
 *
 * @param contexts      gives a new context for each evaluation
 * @param userFilesPath the only directory whose files a definition may name
 * @param allowedHosts  the only hosts whose URLs a definition may name, as of now
 */
public record ServerDefaults(Supplier<QueryContext> contexts, ZoneId zone, FormatSettings formats,
        Path userFilesPath, Supplier<AllowedHosts> allowedHosts, Definers definers) {
    /** Knows no definer. */
    public ServerDefaults(Supplier<QueryContext> contexts, ZoneId zone, FormatSettings formats, Path userFilesPath,
            Supplier<AllowedHosts> allowedHosts) {
        this(contexts, zone, formats, userFilesPath, allowedHosts, Definers.NONE);
    }

    public ServerDefaults withDefiners(Definers known) {
        return new ServerDefaults(contexts, zone, formats, userFilesPath, allowedHosts, known);
    }

    /** A new context, with the rights that the query of a view or dictionary has. */
    public QueryContext contextOf(TableEntry stored) {
        return contexts.get().as(definers.of(stored));
    }

    /** The same, with contexts that find dictionaries among these tables. */
    public ServerDefaults withDictionaries(TableResolver tables) {
        return new ServerDefaults(() -> contexts.get().useDictionaries(tables), zone, formats, userFilesPath,
                allowedHosts, definers);
    }

    /** Allows no host. */
    public ServerDefaults(Supplier<QueryContext> contexts, ZoneId zone, FormatSettings formats, Path userFilesPath) {
        this(contexts, zone, formats, userFilesPath, () -> AllowedHosts.NONE);
    }
}
