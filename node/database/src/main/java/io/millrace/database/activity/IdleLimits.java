package io.millrace.database.activity;

import io.millrace.sql.settings.KnownSetting;
import io.millrace.sql.settings.KnownSettings;
import io.millrace.sql.settings.SettingValues;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns once about each limit or other setting that has no effect but that a profile or a statement has set since the node started. Thread-safe. */
public final class IdleLimits {
    public static final String FORMAT = "The setting {} was set, but it has no effect in this version";
    private static final Logger LOG = LoggerFactory.getLogger(IdleLimits.class);

    private final Set<String> names = new ConcurrentSkipListSet<>();

    IdleLimits() {}

    public void note(SettingValues settings) {
        settings.without(name -> !KnownSettings.get().isKnown(name)).texts().forEach((name, text) -> {
            KnownSetting setting = KnownSettings.get().find(name);
            // A profile that an earlier release stored may have a value that a statement cannot set.
            boolean isIdle = setting.effect() == KnownSetting.Effect.WARNING
                    || setting.effect() == KnownSetting.Effect.DEFAULT;
            if (isIdle && !text.equalsIgnoreCase(setting.defaultText())
                    && names.add(name)) {
                LOG.warn(FORMAT, name);
            }
        });
    }

    public List<String> warnings() {
        return names.stream().map(name -> FORMAT.replace("{}", name)).toList();
    }
}
