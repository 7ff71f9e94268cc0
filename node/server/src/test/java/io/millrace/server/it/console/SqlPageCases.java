package io.millrace.server.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.TestNode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;

/** The console's page SQL. */
final class SqlPageCases {
    private final TestNode node;
    private final Browser browser;

    SqlPageCases(ConsoleRig rig) {
        node = rig.node();
        browser = rig.browser();
    }

    void runsStatementsToRowsAndAChart() throws Exception {
        put("""
                CREATE DATABASE till; USE till; -- a comment; with a semicolon
                CREATE TABLE sales ORDER BY hour AS SELECT toDateTime('2026-03-02 00:00:00') + intDiv(number, 3) * 3600 AS hour,
                    ['Berlin', 'Lisbon', 'Oslo'][number % 3 + 1] AS city, round(90 + 25 * (number % 3) + 40 * sin(number / 11)) AS total FROM numbers(216);
                SELECT hour, city, sum(total) AS total FROM sales GROUP BY hour, city ORDER BY hour, city""");
        assertThat(node.ask("EXISTS DATABASE till")).as("a link runs nothing").isEqualTo("0");
        browser.click("Run");
        browser.see("216 rows", "4. SELECT", "2026-03-02 00:00:00", "Lisbon");
        browser.inspect("sql");
        browser.click("Chart");
        browser.find(".chart canvas");
        assertThat(browser.all(".u-legend .u-label")).extracting(WebElement::getText)
                .containsExactly("Time", "Berlin", "Lisbon", "Oslo");
        browser.inspect("sql-chart");

        inEditor(".cm-content").sendKeys(Keys.chord(Keys.CONTROL, "a"), "SELECT count() + 1 FROM till.sal");
        browser.await("the table is offered", () -> inEditor("[aria-selected=true]").getText().startsWith("sales"));
        inEditor("[aria-selected=true]").click();
        inEditor(".cm-content").sendKeys(Keys.chord(Keys.CONTROL, Keys.ENTER));
        browser.see("1 row");
        browser.click("Table");
        browser.see("217");

        run("SELECT city, min(total) AS least, max(total) AS most FROM sales GROUP BY city ORDER BY city");
        browser.see("3 rows");
        browser.click("Chart");
        browser.find(".chart canvas");
        assertThat(browser.all(".u-legend .u-label")).extracting(WebElement::getText)
                .containsExactly("city", "least", "most");
        browser.inspect("sql-bars");

        browser.click("Table");
        browser.open("sql?view=chart&query=SELECT+city,+count()+AS+hours+FROM+sales+GROUP+BY+city+LIMIT+2");
        browser.await("the editor has the text", () -> inEditor(".cm-content").getText().endsWith("LIMIT 2"));
        browser.click("Run");
        browser.see("2 rows");
        browser.find(".chart canvas");
    }

    void keepsValuesAsExactText() throws Exception {
        run("SELECT '<img src=x onerror=alert(1)>' AS `<b>name</b>`, 18446744073709551615 AS `=big`, -5 AS n, NULL AS nothing,"
                + " '=1+1' AS formula, 'a;@b\\n\"c\"' AS inside, ['it\\'s'] AS list");
        browser.see("<img src=x onerror=alert(1)>", "<b>name</b>", "18446744073709551615", "NULL", "['it\\'s']");
        assertThat(browser.all("main img, main b")).isEmpty();
        browser.click("CSV");
        assertThat(browser.download("result.csv")).isEqualTo(
                "\uFEFF\"<b>name</b>\",\"'=big\",\"n\",\"nothing\",\"formula\",\"inside\",\"list\"\r\n"
                        + "\"<img src=x onerror=alert(1)>\",18446744073709551615,-5,,\"'=1+1\",\"a;'@b\n\"\"c\"\"\",\"['it\\'s']\"\r\n");

        String odd = "a'b`c\\d\te\nf";
        assertThat(call("node/query.js",
                "query('SELECT {t:String} AS t, {a:Array(String)}[1] AS a, 9007199254740993 AS n',"
                        + " {params: {t: value, a: [value]}}).then(([row]) => [row.t, row.a, row.n])",
                odd))
                .isEqualTo(List.of(odd, odd, "9007199254740993"));
        assertThat(call("pages/sql/statements.js", "statementsOf(value).map(each => each.text)",
                "SELECT ';', `;` /* ; /* ; */ ; */;; SELECT $a$;$a$; INSERT INTO t VALUES (format('', 1)); INSERT INTO t FORMAT CSV\na;b"))
                .isEqualTo(List.of("SELECT ';', `;` /* ; /* ; */ ; */", "SELECT $a$;$a$",
                        "INSERT INTO t VALUES (format('', 1))",
                        "INSERT INTO t FORMAT CSV\na;b"));
        assertThat(call("pages/sql/statements.js", "statementsOf(value).map(each => each.text)",
                "-- a; b\n# c; d\n// it's old; DROP TABLE t\nSELECT 4 / 2; SELECT 3"))
                .isEqualTo(List.of("SELECT 4 / 2", "SELECT 3"));
    }

    void bearsManyRows() {
        run("SELECT number, 'row ' || toString(number) AS name FROM numbers(100000)");
        browser.see("100,000 rows", "row 0");
        browser.script("document.querySelector('.table').scrollTop = 1e9");
        browser.see("row 99999");
        assertThat(browser.all("tbody tr")).hasSizeLessThan(110);
        run("SELECT 1 AS one FROM numbers(250001)");
        browser.see("250,000 rows", "larger than the console holds");
    }

    void showsErrorsProgressAndHistory() throws Exception {
        run("SELECT 'é'; SELECT 'éé' FROM system.one WHERE 1 oops 2; SELECT 3");
        browser.see("The statement failed", "Code 62");
        browser.await("the place is marked", () -> inEditor(".fault").getText().equals("oops"));
        browser.inspect("sql-error");
        run("SELECT repeat('x', 100), throwIf(number = 30000, 'too late') FROM numbers(40000) SETTINGS max_block_size = 1000");
        browser.see("too late", "Code 395");

        run("SELECT sum(sleepEachRow(0.1)) FROM numbers(900) SETTINGS max_block_size = 1");
        browser.see("Running", "of memory");
        browser.click("Cancel");
        browser.see("Cancelled");
        node.await("SELECT count() FROM system.processes WHERE query LIKE 'SELECT sum(sleepEachRow%'", "0");

        run("CREATE TABLE lake (n UInt8) ENGINE = IcebergS3('no address', 'key', 'hunter2')");
        browser.see("is not a URL of S3");
        run("CREATE USER remembered IDENTIFIED WITH plaintext_password BY 'hunter2'");
        browser.see("Done");
        browser.click("History");
        assertThat(browser.find("dialog").getText()).contains("sleepEachRow");
        assertThat((String) browser.script("return JSON.stringify([localStorage, sessionStorage])"))
                .doesNotContain("hunter2");
    }

    private void put(String text) {
        browser.open("sql?query=" + URLEncoder.encode(text, StandardCharsets.UTF_8));
        browser.await("the editor has the text",
                () -> inEditor(".cm-content").getText().startsWith(text.substring(0, 24)));
    }

    private void run(String text) {
        put(text);
        browser.click("Run");
    }

    private WebElement inEditor(String css) {
        return browser.find(".editor > div").getShadowRoot().findElement(By.cssSelector(css));
    }

    /** Calls a function of one of the console's modules; the call may use {@code value}. */
    private Object call(String module, String call, String value) {
        return browser.script(
                "const value = arguments[0]; return import('./" + module + "').then(module => module." + call + ")",
                value);
    }
}
