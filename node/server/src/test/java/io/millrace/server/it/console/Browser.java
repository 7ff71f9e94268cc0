package io.millrace.server.it.console;

import static org.junit.jupiter.api.Assumptions.abort;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.ElementNotInteractableException;
import org.openqa.selenium.JavascriptException;
import org.openqa.selenium.Keys;
import org.openqa.selenium.NotFoundException;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;

/** Headless Chromium at a node's console. Whatever looks for something waits for it. Owned by the test's thread. */
final class Browser implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("console.patienceSeconds", 40));
    private static final Path SCREENSHOTS = Path.of("target", "console");
    private static final boolean WRITES_SCREENSHOTS = Boolean.getBoolean("console.screenshots");
    private static final int PHONE_WIDTH = 390;
    /** Chromium logs every answer of 400 and above. Those to statements and to a sign-on are for the page to show. */
    private static final Pattern REFUSED_REQUEST = Pattern.compile(
            "^\\S+/(?:\\?\\S*|ping|ui/sign-on/\\w+) - Failed to load resource.*");
    /** The pages repeat their questions after 1 to 5 s, which no case needs to sit out. */
    private static final String SHORT_PAUSES = """
            { const plain = setTimeout;
              window.setTimeout = (step, ms, ...rest) => plain(step, ms >= 1000 && ms <= 5000 ? ms / 5 : ms, ...rest) }""";

    private final ChromeDriver driver;
    private final Path downloads;
    private String home;

    /**
     * Skips the test if Chromium is not installed.
     *
     * @param home the console's address, with the last slash
     */
    Browser(String home, Path dir) throws IOException {
        this.home = home;
        downloads = Files.createDirectories(dir.resolve("downloads"));
        ChromeOptions options = new ChromeOptions().setBinary(program("chromium"))
                .addArguments("--headless", "--disable-gpu", "--disable-quic", "--no-first-run",
                        "--disable-background-networking",
                        "--disable-component-update", "--disable-sync", "--disable-dev-shm-usage", "--no-proxy-server",
                        "--host-resolver-rules=MAP *.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
                        "--user-data-dir=" + dir.resolve("profile"));
        if (System.getProperty("user.name").equals("root")) {
            options.addArguments("--no-sandbox"); // it does not start as root otherwise
        }
        options.setExperimentalOption("prefs", Map.of("download.default_directory", downloads.toString()));
        options.setCapability("goog:loggingPrefs", Map.of("browser", "SEVERE"));
        driver = new ChromeDriver(
                new ChromeDriverService.Builder().usingDriverExecutable(program("chromedriver")).build(), options);
        driver.executeCdpCommand("Page.addScriptToEvaluateOnNewDocument", Map.of("source", SHORT_PAUSES));
        theme("light");
        resize(1360, 860);
    }

    /** Skips the test if it is not on the PATH. */
    static File program(String name) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .map(dir -> new File(dir, name))
                .filter(File::canExecute)
                .findFirst()
                .orElseGet(
                        () -> abort(name + " is not on the PATH. On Debian: apt-get install chromium chromium-driver"));
    }

    ChromeDriver driver() {
        return driver;
    }

    /** Forgets the login and all else that the console has stored, and goes on with the console at this address. */
    void reset(String newHome) {
        if (Objects.requireNonNull(driver.getCurrentUrl()).startsWith("http")) {
            script("sessionStorage.clear(); localStorage.clear()");
        }
        driver.get("about:blank");
        home = newHome;
    }

    /** @param page such as {@code sql} or {@code pipelines?table=t} */
    void open(String page) {
        driver.get(home + "#/" + page);
    }

    /** Logs out first, if somebody is logged in. */
    void logIn(String user, String password) {
        if (find(".account, .login form").getTagName().equals("div")) {
            find(".account button:last-child").click();
        }
        type("User", user);
        type("Password", password);
        click("Log in");
        find(".account, .login [role=alert]");
    }

    /** All that the page shows. */
    String text() {
        return (String) script("return document.body.innerText");
    }

    void see(String... texts) {
        await("the page shows " + List.of(texts), () -> Stream.of(texts).allMatch(text()::contains));
    }

    void seeNo(String text) {
        await("the page no longer shows " + text, () -> !text().contains(text));
    }

    WebElement find(String css) {
        return find(By.cssSelector(css));
    }

    List<WebElement> all(String css) {
        return driver.findElements(By.cssSelector(css));
    }

    /** The button or link with this text or label; in the dialog, if one is open. */
    void click(String label) {
        await("can click " + label, () -> {
            WebElement target = driver.findElement(By.xpath(scope()
                    + "//*[self::button or self::a][not(@disabled)][normalize-space() = \"%1$s\" or @aria-label = \"%1$s\"]"
                            .formatted(label)));
            script("arguments[0].scrollIntoView({block: 'center'})", target);
            target.click();
            return true;
        });
    }

    /** Replaces the text of the field with this label. */
    void type(String label, String text) {
        find(By.xpath(scope() + "//label[span = \"" + label + "\"]//*[self::input or self::textarea]"))
                .sendKeys(Keys.chord(Keys.CONTROL, "a"), Keys.DELETE, text);
    }

    /** Replaces the first match of a pattern in the field with this {@code aria-label}. It pastes, since typing a statement is slow. */
    void edit(String label, String pattern, String replacement) {
        WebElement field = find("[aria-label='" + label + "']");
        String text = Objects.requireNonNull(field.getDomProperty("value")).replaceFirst(pattern, replacement);
        script("arguments[0].value = arguments[1]; arguments[0].dispatchEvent(new Event('input'))", field, text);
    }

    Object script(String script, Object... arguments) {
        return driver.executeScript(script, arguments);
    }

    /** Waits for the file, and takes it away. */
    String download(String name) throws IOException {
        Path file = downloads.resolve(name);
        await(name + " is downloaded", () -> file.toFile().length() > 0);
        String text = Files.readString(file);
        Files.delete(file);
        return text;
    }

    void await(String what, BooleanSupplier condition) {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, TIMEOUT);
        RuntimeException last = null;
        do {
            try {
                if (condition.getAsBoolean()) {
                    return;
                }
            } catch (NotFoundException | StaleElementReferenceException | ElementNotInteractableException
                    | JavascriptException e) {
                last = e; // the page is changing
            }
        } while (!deadline.isPassed() && deadline.sleep(Duration.ofMillis(40)));
        screenshot("failed");
        throw new AssertionError("Expected: " + what + "\nThe browser's errors: " + errors() + "\nThe page:\n" + text(),
                last);
    }

    /** Checks that the page fits a phone. With -Dconsole.screenshots=true, it writes it in light, dark and narrow to target/console. */
    void inspect(String name) {
        if (WRITES_SCREENSHOTS) {
            screenshot(name);
            theme("dark");
            screenshot(name + "-dark");
            theme("light");
        }
        resize(PHONE_WIDTH, 800);
        try {
            await(name + " fits a phone", () -> (Boolean) script("const page = document.documentElement;"
                    + " return innerWidth === arguments[0] && page.scrollWidth === page.clientWidth", PHONE_WIDTH));
            if (WRITES_SCREENSHOTS) {
                screenshot(name + "-phone");
            }
        } finally {
            resize(1360, 860);
        }
    }

    /** Since the last call. The content policy makes an error of every request to another origin. */
    List<String> errors() {
        List<String> errors = new ArrayList<>();
        driver.manage().logs().get("browser").forEach(entry -> errors.add(entry.getMessage()));
        errors.removeIf(REFUSED_REQUEST.asMatchPredicate());
        return errors;
    }

    /** What the present page has asked of other origins. */
    List<?> foreignRequests() {
        return (List<?>) script("return performance.getEntriesByType('resource').map(each => each.name)"
                + ".filter(name => new URL(name).origin !== location.origin)");
    }

    private String scope() {
        return all("dialog[open]").isEmpty() ? "" : "//dialog[@open]";
    }

    private WebElement find(By by) {
        List<WebElement> found = new ArrayList<>();
        await("the page has " + by, () -> found.addAll(driver.findElements(by)));
        return found.getFirst();
    }

    private void theme(String scheme) {
        driver.executeCdpCommand("Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    }

    private void resize(int width, int height) {
        driver.executeCdpCommand("Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    private void screenshot(String name) {
        // Charts follow a new size or theme some frames later.
        driver.executeAsyncScript(
                "const wait = n => n ? requestAnimationFrame(() => wait(n - 1)) : arguments[0](); wait(5)");
        try {
            Files.write(Files.createDirectories(SCREENSHOTS).resolve(name + ".png"),
                    driver.getScreenshotAs(OutputType.BYTES));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        driver.quit();
    }
}
