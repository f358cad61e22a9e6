package io.covey.management.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.management.NamedOperators;
import io.covey.management.TestPort;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DashboardRoutesTest {
    private static final Pattern FILE = Pattern.compile("(?:href|src)=\"(ui/[^\"]+)\"");
    private static final Pattern IMPORT = Pattern.compile("(?<![.\"])(?:from|import)\\s*[\"']([^\"']+)[\"']");

    private TestPort port;

    @BeforeEach
    void open() throws Exception {
        port = new TestPort().open(new NamedOperators(), new DashboardRoutes());
    }

    @AfterEach
    void close() throws Exception {
        port.close();
    }

    @Test
    void thePageAndAllThatItNamesAreThere() throws Exception {
        HttpResponse<String> page = port.send("GET", "/", "");
        assertThat(page.statusCode()).isEqualTo(200);
        assertThat(page.headers().firstValue("content-security-policy").orElse(""))
                .contains("default-src 'none'", "script-src 'self'", "frame-ancestors 'none'")
                .doesNotContain("unsafe");
        Matcher files = FILE.matcher(page.body());
        int found = 0;
        while (files.find()) {
            found++;
            HttpResponse<String> file = port.send("GET", "/" + files.group(1), "");
            assertThat(file.statusCode()).as(files.group(1)).isEqualTo(200);
            assertThat(file.headers().firstValue("cache-control")).hasValue("private, max-age=31536000, immutable");
            if (files.group(1).endsWith(".js")) {
                assertThat(IMPORT.matcher(file.body()).results().map(each -> each.group(1)))
                        .as("a browser finds modules by their paths: " + files.group(1))
                        .allMatch(each -> each.startsWith("./"));
            }
        }
        assertThat(found).isGreaterThan(DashboardFiles.OWN.size());
    }

    @Test
    void aBrowserAsksOnlyWhetherThePageHasChanged() throws Exception {
        String tag = port.send("GET", "/", "").headers().firstValue("etag").orElseThrow();
        assertThat(port.send("GET", "/", "", "if-none-match", tag).statusCode()).isEqualTo(304);
        assertThat(port.send("HEAD", "/", "").statusCode()).isEqualTo(200);
    }

    @Test
    void filesAreCompressedForWhoTakesThat() throws Exception {
        String page = port.send("GET", "/", "").body();
        Matcher script = Pattern.compile("ui/[^\"]+/uplot.js").matcher(page);
        assertThat(script.find()).isTrue();
        HttpResponse<String> plain = port.send("GET", "/" + script.group(), "");
        HttpResponse<String> compressed = port.send("GET", "/" + script.group(), "", "accept-encoding", "gzip");
        assertThat(compressed.headers().firstValue("content-encoding")).hasValue("gzip");
        assertThat(compressed.headers().firstValueAsLong("content-length").orElseThrow())
                .isLessThan(plain.headers().firstValueAsLong("content-length").orElseThrow() / 2);
    }

    @Test
    void aPageOfAnotherReleaseGetsTheFilesOfThisOneAndDoesNotKeepThem() throws Exception {
        HttpResponse<String> file = port.send("GET", "/ui/0123456789ab/main.js", "");
        assertThat(file.statusCode()).isEqualTo(200);
        assertThat(file.headers().firstValue("cache-control")).hasValue("no-store");
        assertThat(port.send("GET", "/ui/0123456789ab/nothing.js", "").statusCode())
                .isEqualTo(404);
    }

    @Test
    void whoMayNotComeInReadsWhatToDo() throws Exception {
        HttpResponse<String> chinese = port.send(
                "GET",
                "/",
                "",
                "accept",
                "text/html",
                "accept-language",
                "zh-CN,en;q=0.8",
                "x-forwarded-for",
                "192.0.2.1");
        assertThat(chinese.statusCode()).isEqualTo(403);
        assertThat(chinese.body()).contains("lang=\"zh-CN\"", "covey dashboard").doesNotContain("\"error\"");
        HttpResponse<String> english = port.send("GET", "/", "", "accept", "text/html", "x-forwarded-for", "192.0.2.1");
        assertThat(english.body()).contains("lang=\"en\"", "management.users-file");
        HttpResponse<String> program = port.send("GET", "/", "", "x-forwarded-for", "192.0.2.1");
        assertThat(program.body()).contains("\"error\"");
    }

    @Test
    void everyFileIsServed() throws Exception {
        Path directory = Path.of("src/main/resources/io/covey/management/dashboard");
        try (var files = Files.walk(directory).filter(Files::isRegularFile)) {
            assertThat(files.map(file -> directory.relativize(file).toString())
                            .filter(name -> !name.equals("index.html") && !name.equals("loader.js")))
                    .containsExactlyInAnyOrderElementsOf(DashboardFiles.OWN);
        }
        assertThat(DashboardFiles.OWN)
                .extracting(path -> Path.of(path).getFileName())
                .doesNotHaveDuplicates();
    }
}
