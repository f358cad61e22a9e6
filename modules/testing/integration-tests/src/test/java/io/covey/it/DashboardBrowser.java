package io.covey.it;

import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/** A node's dashboard in a browser without a window. Notes what the page complains of, and which hosts it asks. */
public final class DashboardBrowser implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int CONSOLE_ENTRIES_SHOWN = 20;
    private static final Pattern REQUESTED =
            Pattern.compile("\"method\":\"Network.requestWillBeSent\".*?\"request\":\\{.*?\"url\":\"([^\"]+)\"");

    public final ChromeDriver driver;
    private final String root;
    private final List<LogEntry> console = new ArrayList<>();
    private int consoleChecked;

    private DashboardBrowser(ChromeDriver driver, String root) {
        this.driver = driver;
        this.root = root;
    }

    /** @param language what the browser prefers, such as {@code zh-CN} */
    public static DashboardBrowser open(int managementPort, String language) throws IOException, InterruptedException {
        ExternalTools.require("chromium", "chromedriver");
        ChromeOptions options = new ChromeOptions();
        options.setBinary(program("chromium"));
        options.addArguments(ScriptDevice.browserOptions());
        options.addArguments("--window-size=1280,900", "--accept-lang=" + language, "--lang=" + language);
        options.setExperimentalOption("prefs", Map.of("intl.accept_languages", language));
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.BROWSER, Level.ALL);
        logs.enable(LogType.PERFORMANCE, Level.ALL);
        options.setCapability("goog:loggingPrefs", logs);
        ChromeDriverService service = new ChromeDriverService.Builder()
                .usingDriverExecutable(program("chromedriver"))
                .usingAnyFreePort()
                .build();
        return new DashboardBrowser(new ChromeDriver(service, options), "http://127.0.0.1:" + managementPort + "/");
    }

    /** Opens a browser that has followed a sign-in link of the node, but has not loaded a page yet. */
    public static DashboardBrowser open(NodeProcess node, String language) throws IOException, InterruptedException {
        String link = new JsonObject(node.post("/api/v1/sign-in-links")).getString("path");
        HttpHeaders headers = node.getWithoutCredentials(link).headers();
        String[] cookie = headers.firstValue("set-cookie").orElseThrow().split("[=;]", 3);
        DashboardBrowser browser = open(node.managementPort(), language);
        browser.driver.executeCdpCommand(
                "Network.setCookie", Map.of("name", cookie[0], "value", cookie[1], "url", browser.root));
        String storeKey =
                "if (location.port === '%d' && localStorage.getItem('covey.key') === null) localStorage.setItem('covey.key', '%s')"
                        .formatted(
                                node.managementPort(),
                                headers.firstValue("x-covey-key").orElseThrow());
        browser.driver.executeCdpCommand("Page.addScriptToEvaluateOnNewDocument", Map.of("source", storeKey));
        return browser;
    }

    private static File program(String name) {
        return List.of(System.getenv("PATH").split(File.pathSeparator)).stream()
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow()
                .toFile();
    }

    /** Shows a page, such as {@code clients?state=away}. */
    public void go(String page) {
        driver.get(root + "#/" + page);
    }

    /** The size of the window: 360 is a phone. */
    void width(int pixels) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", pixels, "height", 780, "deviceScaleFactor", 1, "mobile", pixels < 600));
    }

    /** The first element that a selector finds, once it is there. */
    public WebElement find(String selector) {
        return until(
                "no " + selector,
                () -> driver.findElements(By.cssSelector(selector)).stream()
                        .findFirst()
                        .orElse(null));
    }

    /** Waits for a text in the page. */
    public void awaitText(String text) {
        until("no text '" + text + "'", () -> text().contains(text) ? text : null);
    }

    /** What a person can read. */
    public String text() {
        return driver.findElement(By.tagName("body")).getText();
    }

    /** The link or button with this text. */
    public WebElement named(String text) {
        return until(
                "no link or button '" + text + "'",
                () -> driver.findElements(By.cssSelector("a, button")).stream()
                        .filter(each ->
                                each.isDisplayed() && each.getText().strip().equals(text))
                        .findFirst()
                        .orElse(null));
    }

    /** The link with this text in the notice that says something. */
    WebElement below(String notice, String link) {
        return until(
                "no '" + link + "' below '" + notice + "'",
                () -> driver.findElements(By.cssSelector(".notice")).stream()
                        .filter(each -> each.getText().contains(notice))
                        .flatMap(each -> each.findElements(By.linkText(link)).stream())
                        .findFirst()
                        .orElse(null));
    }

    public void type(String label, String text) {
        WebElement field = until(
                "no field '" + label + "'",
                () -> driver.findElements(By.cssSelector("label")).stream()
                        .filter(each ->
                                each.isDisplayed() && each.getText().strip().startsWith(label))
                        .flatMap(each -> each.findElements(By.cssSelector("input, textarea")).stream())
                        .findFirst()
                        .orElse(null));
        // WebElement.clear() fires no input event, so the page's next rendering would restore the old value.
        driver.executeScript("arguments[0].value = ''; arguments[0].dispatchEvent(new Event('input'))", field);
        field.sendKeys(text);
    }

    private <T> T until(String otherwise, Supplier<T> wanted) {
        long limit = System.nanoTime() + TIMEOUT.toNanos();
        WebDriverException lastError = null;
        while (true) {
            try {
                T found = wanted.get();
                if (found != null) {
                    return found;
                }
            } catch (WebDriverException pageChanged) {
                // During a redraw or a redirect, an element can be stale, detached or missing, even the body.
                lastError = pageChanged;
            }
            if (System.nanoTime() > limit) {
                throw new AssertionError(
                        otherwise + " within " + TIMEOUT.toSeconds() + " s in:\n" + text() + "\nbrowser console:\n"
                                + console(),
                        lastError);
            }
            sleep();
        }
    }

    private static void sleep() {
        try {
            Thread.sleep(50);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Waits until the page shows what it has asked for. */
    public void settled() {
        find("h1");
        until(
                "the page goes on loading",
                () -> driver.findElements(By.cssSelector(".waiting")).isEmpty() ? this : null);
    }

    /** Waits for the response to a request for this path that the page starts from now on. */
    public void awaitPoll(String path) {
        Object since = driver.executeScript("performance.clearResourceTimings(); return performance.now()");
        String polled = "return performance.getEntriesByType('resource')"
                + ".some((entry) => entry.name.endsWith(arguments[0]) && entry.startTime > arguments[1])";
        until(
                "no request for " + path,
                () -> Boolean.TRUE.equals(driver.executeScript(polled, path, since)) ? this : null);
    }

    void press(Keys key) {
        new Actions(driver).sendKeys(key).perform();
    }

    WebElement focused() {
        return driver.switchTo().activeElement();
    }

    /** How many pixels of the page stand out of the window to the right. */
    long overhang() {
        return ((Number) driver.executeScript("return document.documentElement.scrollWidth - innerWidth")).longValue();
    }

    /** Keeps the new console entries, because the driver returns each only once. */
    private void readConsole() {
        console.addAll(driver.manage().logs().get(LogType.BROWSER).getAll());
    }

    /** Returns the last entries of the browser's console, one on each line. */
    private String console() {
        readConsole();
        return console.stream()
                .skip(Math.max(0, console.size() - CONSOLE_ENTRIES_SHOWN))
                .map(entry -> entry + "\n")
                .collect(Collectors.joining());
    }

    /** Errors and warnings since the last call. */
    public List<String> complaints() {
        readConsole();
        int from = consoleChecked;
        consoleChecked = console.size();
        return console.stream()
                .skip(from)
                .filter(entry -> entry.getLevel().intValue() >= Level.WARNING.intValue())
                .map(LogEntry::getMessage)
                .toList();
    }

    /** Everything that was requested from another place than this node, since the last call. */
    List<String> foreignRequests() {
        List<String> foreign = new ArrayList<>();
        for (LogEntry entry : driver.manage().logs().get(LogType.PERFORMANCE)) {
            Matcher request = REQUESTED.matcher(entry.getMessage());
            if (request.find() && !isOwn(request.group(1))) {
                foreign.add(request.group(1));
            }
        }
        return foreign;
    }

    private boolean isOwn(String url) {
        return url.startsWith(root) || "data".equals(URI.create(url).getScheme());
    }

    @Override
    public void close() {
        try {
            System.out.print(console()); // for failures other than a timeout
        } finally {
            driver.quit();
        }
    }
}
