package io.millrace.values.text;

import io.millrace.values.calendar.ZoneClock;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the readers of one decoder share: settings, scratch space, clocks. Owned by the decoder's thread. */
public final class ReadContext {
    public final FormatSettings settings;
    public final JsonText json;
    public final FieldText field;
    /** Whether readers make the checks of {@link ExactValues}. */
    public final boolean isExact;
    /** Whether the caller uses the reason why a text is no value; otherwise no message is built. */
    public boolean tellsWhy = true;
    private final Map<ZoneId, ZoneClock> clocks = new HashMap<>();

    public ReadContext(FormatSettings settings) {
        this.settings = settings;
        this.json = new JsonText(settings);
        this.field = new FieldText(settings);
        this.isExact = settings.isOn(FormatSetting.INPUT_FORMAT_EXACT_VALUES);
    }

    /** {@code zone} null means the server's. */
    public ZoneClock clock(@Nullable ZoneId zone) {
        return clocks.computeIfAbsent(zone == null ? settings.zone() : zone, ZoneClock::new);
    }
}
