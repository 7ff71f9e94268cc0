package io.millrace.formats.tagged;

/** The first byte of a MsgPack value. After a code that ends in a width come the codes for the doubled widths. */
final class MsgPackCodes {
    static final int FIX_MAP = 0x80;
    static final int FIX_ARRAY = 0x90;
    static final int FIX_STR = 0xA0;
    static final int NIL = 0xC0;
    static final int FALSE = 0xC2;
    static final int TRUE = 0xC3;
    static final int BIN8 = 0xC4;
    static final int EXT8 = 0xC7;
    static final int FLOAT32 = 0xCA;
    static final int FLOAT64 = 0xCB;
    static final int UINT8 = 0xCC;
    static final int INT8 = 0xD0;
    static final int FIX_EXT1 = 0xD4;
    static final int FIX_EXT16 = 0xD8;
    static final int STR8 = 0xD9;
    static final int ARRAY16 = 0xDC;
    static final int MAP16 = 0xDE;
    static final int NEGATIVE_FIX_INT = 0xE0;

    // Types of extensions. That of UUID is ClickHouse's.
    static final int TIMESTAMP_TYPE = -1;
    static final int UUID_TYPE = 2;

    private MsgPackCodes() {}
}
