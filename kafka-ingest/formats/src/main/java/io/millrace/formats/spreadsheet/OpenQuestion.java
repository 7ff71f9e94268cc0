package io.millrace.formats.spreadsheet;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;

/** The file can be read in several ways, and a setting must say which is meant. */
public final class OpenQuestion extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final LoadOption option;
    private final String value;
    private final String[] choices;

    /** @param doubt a sentence without its full stop */
    OpenQuestion(LoadOption option, Excerpt at, String doubt, String... choices) {
        super(at.says(doubt) + ". Say " + String.join(" or ", choices) + " with " + option.shown());
        this.option = option;
        this.value = at.value();
        this.choices = choices.clone();
    }

    public ReportRow row() {
        return new ReportRow("question", option.settingName(), value, getMessage() + ".", List.of(choices));
    }

    public UserException toUser() {
        return new UserException(ErrorCode.INCORRECT_DATA, String.valueOf(getMessage()), this);
    }
}
