package io.millrace.formats.output;

/** The lines of a table, by style and character set. */
record PrettyGrid(String headTop, String headSide, String headBottom, String rowSide, String between, String top,
        String bottom, String footTop, String footBottom, String dash, String thickDash, String ellipsis,
        String wrapEnd,
        String wrapStart) {

    enum Style {
        FULL, COMPACT, SPACE
    }

    static PrettyGrid of(boolean ascii) {
        // Each line: left corner, dash between, right corner.
        return ascii
                ? new PrettyGrid("+++", "|", "+++", "|", "+++", "+++", "+++", "+++", "+++", "-", "-", "~", "\\", ">")
                : new PrettyGrid("┏┳┓", "┃", "┡╇┩", "│", "├┼┤", "┌┬┐", "└┴┘", "┢╈┪", "┗┻┛", "─", "━", "⋯", "↴", "↳");
    }
}
