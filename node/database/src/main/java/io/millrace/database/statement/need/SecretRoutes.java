package io.millrace.database.statement.need;

import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.Setting;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A user who can change where or how a password is sent can read it. So such changes require the right to see the password. */
final class SecretRoutes {
    /** The keys that decide where a password goes: of Kafka tables, of a {@code kafka} section and of S3. */
    private static final Pattern ROUTE = Pattern.compile(
            "(?is).*(broker.list|bootstrap|security.protocol|sasl.mechanism|ssl|region|ur[li]|endpoint|host|port$).*");

    private SecretRoutes() {}

    static boolean isRoute(String key) {
        return ROUTE.matcher(key).matches();
    }

    /** @param keys those that a statement sets, deletes or overrides */
    static void checkCollection(String collection, Stream<String> keys, RequestScope scope) {
        if (keys.anyMatch(SecretRoutes::isRoute)) {
            scope.require(GrantTarget.named(collection), Privilege.SHOW_NAMED_COLLECTIONS_SECRETS);
        }
    }

    /** Of a Kafka table's settings. A statement that gives the password again may send it anywhere. */
    static void checkChange(DdlStatement.Storage old, List<Setting> changed, RequestScope scope) {
        Set<String> names = changed.stream().map(Setting::name).collect(Collectors.toSet());
        Stream<Setting> own = Stream.concat(
                Stream.ofNullable(old.engine()).flatMap(engine -> CollectionArguments.overrides(engine).stream()),
                old.settings().stream());
        boolean keepsPassword = own.anyMatch(setting -> SecretText.isSecret(setting.name()))
                && changed.stream()
                        .noneMatch(setting -> SecretText.isSecret(setting.name()) && setting.value() != null);
        if (keepsPassword && names.stream().anyMatch(name -> name.startsWith("kafka_") && isRoute(name))) {
            scope.require(GrantTarget.ALL, Privilege.DISPLAY_SECRETS_IN_SHOW_AND_SELECT);
        }
    }

    /** For {@code CREATE TABLE … AS other}, which has written some of the storage and gets the rest from the other table. */
    static void checkCopy(DdlStatement.Storage written, DdlStatement.Storage whole, RequestScope scope) {
        DdlStatement.Engine engine = whole.engine();
        boolean inEngine = written.engine() == null && engine != null
                && (!SecretText.shown(engine).equals(engine)
                        || CollectionArguments.overrides(engine).stream().anyMatch(SecretRoutes::hasSecret));
        if (inEngine || whole.settings()
                .stream()
                .anyMatch(setting -> hasSecret(setting) && !written.settings().contains(setting))) {
            scope.require(GrantTarget.ALL, Privilege.DISPLAY_SECRETS_IN_SHOW_AND_SELECT);
        }
    }

    private static boolean hasSecret(Setting setting) {
        return !SecretText.shown(setting).equals(setting);
    }
}
