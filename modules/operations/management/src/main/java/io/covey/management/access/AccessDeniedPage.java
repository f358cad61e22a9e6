package io.covey.management.access;

import io.covey.management.dashboard.DashboardRoutes;
import io.covey.management.http.ApiRouter;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Locale;
import org.apache.commons.text.StringEscapeUtils;
import org.jspecify.annotations.Nullable;

/**
 * The HTML error pages, in English and Chinese, for a browser that is denied access to the dashboard. API clients get
 * JSON instead.
 */
enum AccessDeniedPage {
    /** The request is remote, and no users or tokens are configured. */
    CLOSED(
            "This dashboard accepts only local connections",
            "Use an SSH tunnel: <pre>ssh -L 8080:localhost:8080 THE-NODE</pre> and open <code>http://localhost:8080</code>. Or create a user on the node: <pre>covey passwd operators anna\n"
                    + "covey start --set management.users-file=operators --set management.operators=anna --set management.trust-local=false</pre>",
            "此控制台只对节点本机开放",
            "要从这里打开，可以使用 SSH 隧道：<pre>ssh -L 8080:localhost:8080 节点地址</pre>然后访问 <code>http://localhost:8080</code>。"
                    + "也可以添加用户。在节点上执行：<pre>covey passwd operators anna\n"
                    + "covey start --set management.users-file=operators --set management.operators=anna --set management.trust-local=false</pre>"),
    /** Local requests need credentials, but no users or tokens are configured. */
    NO_USERS(
            "This dashboard has no users yet",
            "<code>management.trust-local</code> is false, so every request needs credentials. Create a user on the node:"
                    + " <pre>covey passwd operators anna</pre> Then set <code>management.users-file=operators</code> and"
                    + " <code>management.operators=anna</code>, and restart the node.",
            "此控制台还没有用户",
            "<code>management.trust-local</code> 为 false，所有请求都需要凭据。请在节点上创建用户：<pre>covey passwd operators anna</pre>"
                    + "然后设置 <code>management.users-file=operators</code> 和 <code>management.operators=anna</code>，并重启节点。"),
    /** The credentials are missing or wrong. */
    CREDENTIALS(
            "Authentication required",
            "This dashboard needs a user name and a password. Reload the page to enter them. On the node,"
                    + " <code>covey passwd FILE USER</code> sets a password; <code>management.users-file</code> names the file.",
            "请登录",
            "此控制台需要用户名和密码。请刷新页面重新输入。在节点上可以用 <code>covey passwd 文件 用户名</code> 设置密码，"
                    + "文件由 <code>management.users-file</code> 指定。"),
    /** Single sign-on has failed. The page adds the cause. */
    SIGN_IN_FAILED(
            "Signing in has failed",
            "<a href=\"{root}auth/login\">Sign in again</a>, or <a href=\"{root}?login=password\">use a password</a>"
                    + " of <code>management.users-file</code>. To use another account, sign out at the identity provider first.",
            "登录失败",
            "请<a href=\"{root}auth/login\">重新登录</a>，或使用 <code>management.users-file</code> 中的"
                    + "<a href=\"{root}?login=password\">密码登录</a>。如需更换账号，请先在身份提供方退出登录。"),

    /** The session has ended, but not that at the identity provider. */
    SIGNED_OUT(
            "You have signed out",
            "Your session at the identity provider continues. <a href=\"{root}auth/login\">Sign in again</a>",
            "已退出登录",
            "您在身份提供方的会话仍然有效。<a href=\"{root}auth/login\">重新登录</a>"),

    /** A token of the identity provider is required, and browsers cannot sign in. */
    TOKEN(
            "Authentication required",
            "This dashboard needs a token of the identity provider. Open it through your authenticating proxy, or set"
                    + " <code>management.oidc.client-id</code> to sign in here.",
            "请登录",
            "此控制台需要身份提供方的令牌。请通过认证代理打开，或设置 <code>management.oidc.client-id</code> 以便在此登录。"),

    /** Authentication is rate-limited or overloaded. */
    LATER(
            "Please wait a moment",
            "There were too many authentication attempts. Reload the page in a minute.",
            "请稍候",
            "登录尝试次数过多。请一分钟后刷新页面。"),
    /** The Host header is not allowed (DNS rebinding protection). */
    NAME(
            "This host name is not allowed",
            "Open the dashboard by the node's address or as <code>localhost</code>, or add the name to"
                    + " <code>management.allowed-hosts</code>.",
            "节点不认识这个主机名",
            "请用节点的 IP 地址或 <code>localhost</code> 打开控制台，或者把该主机名加入 <code>management.allowed-hosts</code>。"),
    /** The request is cross-site, for example from a frame in another site. */
    FOREIGN(
            "Open the dashboard directly",
            "Another site tried to embed it. Type the node's address into the browser.",
            "请直接打开控制台",
            "有其他网站试图嵌入此页面。请在浏览器地址栏中输入节点地址。");

    private static final String STYLE =
            "body{font:16px/1.6 system-ui,sans-serif;max-width:36rem;margin:15vh auto;padding:0 1.5rem}"
                    + "h1{font-size:1.5rem;line-height:1.3}pre{overflow:auto;padding:.8rem;border:1px solid #8886;border-radius:8px;white-space:pre-wrap}";
    private static final String POLICY = "default-src 'none'; style-src 'sha256-" + hash(STYLE)
            + "'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private final String title;
    private final String advice;
    private final String chineseTitle;
    private final String chineseAdvice;

    AccessDeniedPage(String title, String advice, String chineseTitle, String chineseAdvice) {
        this.title = title;
        this.advice = advice;
        this.chineseTitle = chineseTitle;
        this.chineseAdvice = chineseAdvice;
    }

    /** Returns whether the request is a browser loading the dashboard page, rather than an API call. */
    static boolean isWanted(HttpServerRequest request) {
        String accepted = request.getHeader(HttpHeaders.ACCEPT);
        return ApiRouter.isRead(request)
                && ("/".equals(request.path()) || String.valueOf(request.path()).startsWith("/auth/"))
                && accepted != null
                && accepted.contains("text/html");
    }

    /** @param cause shown below the advice; may be empty */
    void send(RoutingContext context, int status, String cause) {
        String root = "/".equals(context.request().path()) ? "./" : "../";
        boolean chinese = prefersChinese(context.request().getHeader(HttpHeaders.ACCEPT_LANGUAGE));
        String heading = chinese ? chineseTitle : title;
        DashboardRoutes.secure(context.response(), POLICY)
                .setStatusCode(status)
                .putHeader(HttpHeaders.CONTENT_TYPE, "text/html; charset=utf-8")
                .end("<!doctype html><html lang=\"" + (chinese ? "zh-CN" : "en")
                        + "\"><head><meta charset=\"utf-8\"><meta name=\"viewport\" content=\"width=device-width\">"
                        + "<meta name=\"color-scheme\" content=\"light dark\"><title>Covey</title><style>" + STYLE
                        + "</style></head><body><h1>" + heading + "</h1><p>"
                        + (chinese ? chineseAdvice : advice).replace("{root}", root)
                        + "</p>" + (cause.isEmpty() ? "" : "<pre>" + StringEscapeUtils.escapeHtml4(cause) + "</pre>")
                        + "</body></html>\n");
    }

    /** Returns whether Chinese precedes English in Accept-Language. Browsers list languages in order of preference. */
    private static boolean prefersChinese(@Nullable String languages) {
        String list = languages == null ? "" : languages.toLowerCase(Locale.ROOT);
        int chinese = list.indexOf("zh");
        int english = list.indexOf("en");
        return chinese >= 0 && (english < 0 || chinese < english);
    }

    private static String hash(String style) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(style.getBytes(StandardCharsets.UTF_8));
            return Base64.getEncoder().encodeToString(digest);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible); // every JVM supports SHA-256
        }
    }
}
