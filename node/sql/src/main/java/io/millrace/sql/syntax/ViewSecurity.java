package io.millrace.sql.syntax;

import org.jspecify.annotations.Nullable;

/**
 * With whose rights a view or dictionary reads: {@code DEFINER = user SQL SECURITY kind}.
 *
 * @param definer null for CURRENT_USER, and unless the kind is DEFINER; empty if it is left to {@code default_view_definer}
 */
public record ViewSecurity(Kind kind, @Nullable String definer) {
    public static ViewSecurity unnamed(Kind kind) {
        return new ViewSecurity(kind, kind == Kind.DEFINER ? "" : null);
    }

    public ViewSecurity {
        if (definer != null && kind != Kind.DEFINER) {
            throw new IllegalArgumentException("definer with SQL SECURITY " + kind);
        }
    }

    public enum Kind {
        DEFINER, INVOKER, NONE
    }

    /** The clause of a CREATE statement; null if it has none. */
    public static @Nullable ViewSecurity of(DdlStatement create) {
        return switch (create) {
            case DdlStatement.CreateView view -> view.security();
            case DdlStatement.CreateMaterializedView view -> view.security();
            case DdlStatement.CreateTable table when table
                    .as() instanceof DdlStatement.CreateSource.OfDictionary(DictionaryClauses clauses) ->
                clauses.security();
            default -> null;
        };
    }

    /** The CREATE statement of a view or dictionary, with another clause or none. */
    @SuppressWarnings("unchecked") // it keeps the kind of the statement
    public static <S extends DdlStatement> S replaced(S create, @Nullable ViewSecurity security) {
        return (S) switch (create) {
            case DdlStatement.CreateView s -> new DdlStatement.CreateView(s.orReplace(), s.ifNotExists(), s.name(),
                    s.uuid(), s.cluster(), s.definition(), s.query(), s.comment(), security);
            case DdlStatement.CreateMaterializedView s -> new DdlStatement.CreateMaterializedView(s.orReplace(),
                    s.ifNotExists(), s.name(), s.uuid(), s.cluster(), s.target(), s.definition(), s.storage(),
                    s.populate(), s.refresh(), s.query(), s.comment(), security);
            case DdlStatement.CreateTable s when s
                    .as() instanceof DdlStatement.CreateSource.OfDictionary(DictionaryClauses d) ->
                s.with(new DdlStatement.CreateSource.OfDictionary(new DictionaryClauses(d.expressions(), d.injective(),
                        d.source(), d.minSeconds(), d.maxSeconds(), d.layout(), d.range(), d.settings(), security)));
            default -> throw new IllegalArgumentException("neither a view nor a dictionary: " + create);
        };
    }

    public String text() {
        String user = definer == null ? "CURRENT_USER" : AccessText.member(definer);
        return (kind == Kind.DEFINER && !"".equals(definer) ? "DEFINER = " + user + " " : "") + "SQL SECURITY " + kind;
    }
}
