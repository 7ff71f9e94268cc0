package io.millrace.server.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.TestNode;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** What is around the console's pages: the ways in, the login, other origins, and a node that goes away. */
final class ShellCases {
    private final ConsoleRig rig;
    private final TestNode node;
    private final Browser browser;

    ShellCases(ConsoleRig rig) {
        this.rig = rig;
        node = rig.node();
        browser = rig.browser();
    }

    void logsInWithAPassword() throws Exception {
        node.run("CREATE USER `zoë: <i>` IDENTIFIED WITH plaintext_password BY 'pä:ss'");
        rig.configure("users: {default: {password: sésame}}\n");
        try {
            browser.open("cluster");
            browser.see("Log in to Millrace");
            assertThat(browser.all("[role=alert]")).isEmpty();
            browser.logIn("default", "wrong");
            browser.see("password is incorrect");
            browser.inspect("login");
            browser.type("Password", "sésame");
            browser.click("Log in");
            browser.see("Shard 01");
            browser.driver().navigate().refresh();
            browser.see("Shard 01");
            assertThat(browser.driver().manage().getCookies()).isEmpty();
            browser.logIn("zoë: <i>", "pä:ss");
            browser.see("zoë: <i>", "Not granted to you");
            assertThat(node.ask("password=s%C3%A9same", "DROP USER `zoë: <i>`")).isEmpty();
            browser.see("You are not logged in");
        } finally {
            node.configure("");
            assertThat(node.ask("password=s%C3%A9same", "SYSTEM RELOAD CONFIG")).contains("users");
            rig.configure("");
        }
    }

    void signsOnAtAnIssuer() throws Exception {
        try (SignOnSite site = new SignOnSite()) {
            rig.configure(site.keys());
            browser.open("cluster");
            browser.click("Log in as another user");
            site.fault(SignOnSite.Fault.OTHER_STATE);
            browser.click("Use single sign-on");
            browser.see("not begun in this tab");
            site.fault(SignOnSite.Fault.OTHER_NONCE);
            browser.click("Use single sign-on");
            browser.see("nonce of another sign-on");
            site.fault(SignOnSite.Fault.NONE);
            browser.click("Use single sign-on");
            assertThat(browser.find(".who strong").getText()).isEqualTo("ann");
            assertThat(browser.driver().getCurrentUrl()).isEqualTo(rig.home() + "#/cluster");

            browser.script(
                    "return import('./node/session.js').then(({session}) => { session.value.headers.Authorization = arguments[0] })",
                    "Bearer " + site.expiredToken());
            browser.see("it expired at", "Use single sign-on");
        } finally {
            rig.configure("");
        }
    }

    void outlivesItsNodeBehindAProxy() throws Exception {
        try (PrefixProxy proxy = new PrefixProxy(node)) {
            browser.driver().get(proxy.address());
            assertThat(browser.driver().getCurrentUrl()).isEqualTo(proxy.address() + "ui/");
            browser.click("Cluster");
            browser.see("Shard 01", "No query is running");
            proxy.away(true);
            browser.see("The node n1 does not answer", "Shard 01");
            browser.inspect("away");
            int before = proxy.statementCount();
            proxy.away(false);
            browser.seeNo("does not answer");
            browser.await("it asks again", () -> proxy.statementCount() > before);
            assertThat(browser.foreignRequests()).isEmpty();
            browser.reset(rig.home());
        }
    }

    void pollsOnlyInAVisibleTab() {
        browser.open("cluster");
        assertThat(browser.script("""
                return (async () => {
                  const [{h, render}, {useLoad}] = await Promise.all([import('preact'), import('./node/use-query.js')]);
                  const pause = () => new Promise(resolve => setTimeout(resolve, 100));
                  const hide = value => {
                    Object.defineProperty(document, 'hidden', {value, configurable: true});
                    document.dispatchEvent(new Event('visibilitychange'));
                  };
                  let loads = 0;
                  render(h(() => void useLoad(async () => loads++, [], 1)), document.createElement('div'));
                  while (loads < 3) await pause();
                  hide(true);
                  const before = loads;
                  await pause();
                  const whileHidden = loads - before;
                  hide(false);
                  while (loads < before + 3) await pause();
                  return whileHidden;
                })()""")).isEqualTo(0L);
    }

    void refusesPagesOfOtherOrigins() throws Exception {
        try (SignOnSite site = new SignOnSite()) {
            String target = "http://127.0.0.1:" + node.httpPort() + "/";
            browser.driver().get("http://127.0.0.1:" + site.port() + "/blank");
            browser.script(
                    "return fetch(arguments[0], {method: 'POST', mode: 'no-cors', body: 'CREATE DATABASE by_fetch'}).then(() => 1)",
                    target);
            browser.script(
                    "document.body.append(Object.assign(document.createElement('form'), {method: 'POST', action: arguments[0]}));"
                            + " document.forms[0].submit()",
                    target + "?query=CREATE+DATABASE+by_form");
            browser.see("another origin may not send statements");
            // A foreign page's own name, which now leads to this machine.
            browser.driver().get("http://rebound.test:" + node.httpPort() + "/?query=SELECT+1");
            browser.see("could be that of a foreign page");
            assertThat(node.ask("SHOW DATABASES LIKE 'by%'")).isEmpty();
            browser.driver().get(target + "?query=SELECT+6*7+FORMAT+Pretty");
            browser.see("42");
            assertThat(browser.errors()).allMatch(error -> error.contains("Failed to load resource"));
            browser.open("cluster");
        }
    }

    void canBeSwitchedOff() throws Exception {
        assertThat(get("/", "text/html").statusCode()).isEqualTo(302);
        assertThat(get("/", "*/*").body()).isEqualTo("Ok.\n");
        rig.configure("enable_console: false\n");
        try {
            assertThat(get("/", "text/html").body()).isEqualTo("Ok.\n");
            assertThat(get("/ui/", "text/html").statusCode()).isEqualTo(404);
        } finally {
            rig.configure("");
        }
    }

    private HttpResponse<String> get(String path, String accept) throws Exception {
        return node.client()
                .send(HttpRequest.newBuilder(URI.create(rig.home()).resolve(path)).header("Accept", accept).build(),
                        HttpResponse.BodyHandlers.ofString());
    }
}
