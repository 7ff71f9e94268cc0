package io.millrace.catalog.definer;

import io.millrace.sql.access.Identity;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingKey;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.syntax.ViewSecurity;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes into a statement as whom its view or dictionary will run, so that it means the same to every node. */
public record SecurityClauses(Principal author, SettingValues settings) {
    private static final String CURRENT_USER = "CURRENT_USER";

    /** Harmless to repeat. */
    public DdlStatement complete(DdlStatement statement) {
        return switch (statement) {
            case DdlStatement.CreateView view -> ViewSecurity.replaced(view, ofView(view.security()));
            case DdlStatement.CreateMaterializedView view -> complete(view);
            case DdlStatement.CreateTable table when table
                    .as() instanceof DdlStatement.CreateSource.OfDictionary(DictionaryClauses clauses) ->
                ViewSecurity.replaced(table, ofBackground(clauses.security(), ViewSecurity.Kind.DEFINER));
            case DdlStatement.AlterTable alter -> new DdlStatement.AlterTable(alter.name(), alter.cluster(),
                    alter.actions()
                            .stream()
                            .map(action -> action instanceof AlterAction.ModifySecurity(ViewSecurity security)
                                    ? new AlterAction.ModifySecurity(named(security))
                                    : action)
                            .toList());
            default -> statement;
        };
    }

    public DdlStatement.CreateMaterializedView complete(DdlStatement.CreateMaterializedView view) {
        return ViewSecurity.replaced(view,
                ofBackground(view.security(), kind(QuerySettings.DEFAULT_MATERIALIZED_VIEW_SQL_SECURITY)));
    }

    private @Nullable ViewSecurity ofView(@Nullable ViewSecurity written) {
        if (written != null) {
            return named(written);
        }
        ViewSecurity.Kind usual = kind(QuerySettings.DEFAULT_NORMAL_VIEW_SQL_SECURITY);
        return usual == ViewSecurity.Kind.INVOKER ? null : named(ViewSecurity.unnamed(usual));
    }

    /** For an unrestricted author who gives no clause, none is stored: the definition is then as in earlier releases. */
    private @Nullable ViewSecurity ofBackground(@Nullable ViewSecurity written, ViewSecurity.Kind usual) {
        if (written != null) {
            return named(written);
        }
        return author.isUnrestricted() && usual == ViewSecurity.Kind.DEFINER && usualDefiner().isEmpty() ? null
                : named(ViewSecurity.unnamed(usual));
    }

    private ViewSecurity named(ViewSecurity written) {
        ViewSecurity security = "".equals(written.definer())
                ? new ViewSecurity(written.kind(), usualDefiner().orElse(null))
                : written;
        if (security.kind() != ViewSecurity.Kind.DEFINER || security.definer() != null) {
            return security;
        }
        if (author.isNode()) {
            return new ViewSecurity(ViewSecurity.Kind.NONE, null);
        }
        if (author.identity() instanceof Identity.Token) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "User " + author.user()
                    + " exists only in a token, and cannot be a definer. Name another user with DEFINER = name");
        }
        return new ViewSecurity(ViewSecurity.Kind.DEFINER, author.user());
    }

    private Optional<String> usualDefiner() {
        return Optional.of(settings.get(QuerySettings.DEFAULT_VIEW_DEFINER))
                .filter(name -> !name.isEmpty() && !name.equalsIgnoreCase(CURRENT_USER));
    }

    private ViewSecurity.Kind kind(SettingKey<String> setting) {
        String text = settings.get(setting);
        return Stream.of(ViewSecurity.Kind.values())
                .filter(kind -> kind.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Setting " + setting + " must be DEFINER, INVOKER or NONE, but is '" + text + "'"));
    }
}
