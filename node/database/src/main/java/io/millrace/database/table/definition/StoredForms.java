package io.millrace.database.table.definition;

import io.millrace.coordination.codec.StoredAs;
import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import java.time.ZoneId;

/** How the codecs of this module store types of the modules that know no codec. */
public final class StoredForms {
    public static final StoredAs<Principal, String> PRINCIPAL = StoredAs.text(Principal.class, Principal::encode,
            Principal::decode);
    public static final StoredAs<ZoneId, String> ZONE = StoredAs.text(ZoneId.class, ZoneId::getId, ZoneId::of);
    public static final StoredAs<Expression, String> EXPRESSION = StoredAs.text(Expression.class, SqlText::format,
            SqlParser::parseExpression);
    public static final StoredAs<SettingValues, ?> SETTINGS = StoredAs.map(SettingValues.class, SettingValues::texts,
            SettingValues::ofChecked);

    private StoredForms() {}
}
