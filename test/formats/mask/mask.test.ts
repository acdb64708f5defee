import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { quoted } from "../../../src/cluster/findings/index.ts";
import { masked, withMaskedMessages } from "../../../src/formats/mask/index.ts";
import { quotedTerminationMessage } from "../../../src/cluster/objects/pod/termination-message.ts";

/** The credential is between « and ». All are made up. */
const CREDENTIALS = String.raw`
redis://:«p@ss»@cache:6379
cannot connect to postgresql://app:«Mk@24v/Lp3x»@127.0.0.1:5433/shop
postgres://app:«12/ab»@db:5432/shop?user=a@b
amqp://a:«one»@mq-0,amqp://a:«two»@mq-1
https://«0123456789abcdef0123»@git.example/shop.git
cannot open app:«Xk29/fj»@tcp(db:3306)/shop: connection refused
jdbc:oracle:thin:app/«Xk29fj»@127.0.0.1:1521/shop
jdbc:sqlserver://db:1433;user=sa;password={«a;b}}c»};encrypt=true
Server=db;Password=«a;b&c»;User Id=sa
GET http://chat.example/hooks/T01/B02/«Mk21vQ7zLp3xa81Hd0s9TTqe»: unexpected status 404
Post "https://chat.example/hooks/«kq7xw3mzr8tfn1ydc5bhj9e4ua»": dial tcp: i/o timeout
Post "https://chat.example/hooks/«kqaxwbmzrctfnuydcvbhjoe4ua»": EOF
Post "https://alerts.example/v1/«9f86d081884c7d659a2feaa0c55ad015»/send": EOF
Post "https://chat.example/webhook/«9f86d081884c7d659a2feaa0c55ad015a3bf4f1b»": EOF
GET https://ping.example/«3f2504e0-4f89-41d3-9a0c-0305e82c3301»/fail
GET /f?X-Amz-Signature=«1f2e»&x=1
Authorization: Basic «YWRtaW4=»
sent Bearer «abc.DEF-123456»
> Cookie: session=«abc; other=def»
+ curl -H 'X-Api-Key: «abcdef»' http://shop.example
+ curl -fsS -u deploy:«hunter» http://shop.example
+ mysqldump -h db -u backup -p«hunter» shop
+ mysql '-p«two words»' shop && mkdir -pv /backup
+ redis-cli -h cache -a «hunter» ping
+ sshpass -p «hunter» ssh -p 22 backup@host
+ docker login -u ci -p «hunter» registry.example
+ mongodump --port 27017 -p «hunter»
+ sqlcmd -S db -U sa -P '«two words»'
+ ldapsearch -x -w «hunter» -b dc=example
+ sqlplus app/«hunter»@shop
+ openssl enc -d -pass pass:«hunter»
+ login --password «hunter2»
Command '['helm', '--username', 'ci', '--password', '«hunter»']' returned non-zero exit status 1.
Command '['mysql', '-p«hunter»', 'shop']' returned non-zero exit status 1.
DB_PASSWORD=«hunter2» USER=app
+ DB_PASS=«hunter»
+ export 'PGPASSWORD=«two words»'
{"apiKey":"«two words»","user":"app"}
{"password":"«it's \"this\"»","user":"app"}
{\"token\":\"«abc»\"}
{"name":"DB_PASSWORD","value":"«hunter»"}
password: «hunter22»
  password: «hunter»
aws_secret_access_key = «wJalr/K7MDENG»
invalid config {Host:127.0.0.1 User:app Password:«hunter»}
<password>«hunter»</password>
ALTER ROLE app WITH PASSWORD '«hunter»';
+ etcdctl --user root:«hunter» snapshot save /backup/etcd.db
+ smbclient //files/backup -U backup%«hunter» -c ls
+ aws configure set aws_secret_access_key «Zq81xKw9/aB+cDeFgHiJkLmN»
DbConfig { user: "app", password: Some("«hunter»") }
    [password] => «hunter22»
GET https://maps.example/geocode?address=x&key=«0a81f2c93b4d5e6f» returned 403
got «eyJaaaaaaaaaaaa.bbbbbbbbbbbb.c» back
key «AKIAAAAAAAAAAAAAAAAA» is unknown
2026-09-15T11:49:52.000000000Z   password: «hunter»
2026-09-15T11:49:52.1Z stdout F   db_password: «hunter»
[pod/import-x7k2p/main] I0915 11:49:52.000000       1 config.go:41] password: «hunter»
2026-09-15 11:49:52,123 [main thread] INFO  c.e.shop.Config - password: «hunter»
INFO:root:password: «hunter»
Sep 15 11:49:52 host app[12]: password: «hunter»
2026-09-15T11:49:52Z  INFO shop::config: client_secret: «hunter»
import  | passphrase: «hunter»
{"level":"info","msg":"settings:\n  password: «hunter»\n  user: app"}
level=info msg="password: «hunter»" user=app
request with «ya29.a0AfB_byC3kq9XzLm27PwRt5Vn8» was refused
cannot refresh «1//0gAbCdEfGhIjKlMnOpQrStUvWxYzAbCdEfGh»
Unseal Key 1: «Zk8Qw3Lr7Tn1Xc5Vb9Hm2Js6Pd0Yf4Ga8Ue3Io7Kq1W»
+ vault operator unseal «Zk8Qw3Lr7Tn1Xc5Vb9Hm2Js6Pd0Yf4Ga8Ue3Io7Kq1W»
{"unseal_keys_b64":["«Zk8Qw3Lr7Tn1Xc5Vb9Hm2Js6Pd0Yf4Ga»","«Yf4Ga8Ue3Io7Kq1WZk8Qw3Lr7Tn1Xc5V»"]}
cannot patch "db" with kind Secret: {"data":{"URL":"«c2Vj»","user":"«YQ==»"},"metadata":{"name":"db"}}
patch: "{\"kind\":\"Secret\",\"stringData\":{\"url\":\"«a {b}»\"}}" is invalid
{'kind': 'Secret', 'data': {'url': '«c2Vj»', 'user': '«YQ==»'}}
Invalid value: "{\"kind\":\"Secret\",\"stringData\":{\"tls\":true,\"url\":\"«a»\"}}"
headers={'DD-APPLICATION-KEY': '«0a1b2c3d4e5f60718293a4b5c6d7e8f9»', 'Accept': 'application/json'}
{"X-Functions-Key":["«Zq81xKw9aBcDeFgHiJ==»"]}
map[Accept:[*/*] X-Auth-Key:[«0a1b2c3d4e5f60718293»]]
pad_token="«<pad>9x»" password="«<pad>»"
Object: &{map[data:map[url:«c2Vj» user:«YQ==»] kind:Secret]}
level=info secret=«hunter» user=app
bad signature: «0a81f2c93b4d5e6f0a81»
rejected «ghp_0123456789abcdefgh»
-----BEGIN PRIVATE KEY----- «MIIEvQIBADANBgkqhkiG9w0B AQ==» -----END PRIVATE KEY-----
`
  .trim()
  .split("\n");

const ORDINARY = String.raw`
FATAL: password authentication failed for user "app"
Access denied for user 'backup'@'127.0.0.1' (using password: YES)
invalid token: expired
tokenizer: pad_token="<pad>" eos_token="</s>" bos_token=<|begin_of_text|>
{'cls_token': '[CLS]', 'unk_token': '<unk>'}
{"Idempotency-Key":"0a1b2c3d4e5f60718293a4b5c6d7e8f9","topology-key":"topology.kubernetes.io/zone"}
{'Sort-Key': 'orders-2026-09-15-eu-west-1', 'Label-Key': 'applicationinstancename'}
the bearer authentication has failed
secret "db" not found
failed to get secret: "db-login" not found
references non-existent secret key: password
User "system:serviceaccount:token:vault-1" cannot list resource "secrets"
open /var/run/secrets/kubernetes.io/serviceaccount/token: no such file or directory
run.sh: line 3: DB_PASSWORD: unbound variable
automountServiceAccountToken=false PWD=/app
flag --password is required
unknown flag --api-key for command "sync"
unexpected token: 'FROM'
Error: flag --password needs an argument
Error: --token only works with https
error: a value is required for '--token <TOKEN>'
msg=sync secret=postgres namespace=shop
--token cannot be used with --username
TypeError: no matching signature: (int32, float64)
level=error msg="cannot get certificate" secret=tls err="not found"
level=error msg="cannot pull" secret=regcred
2026-09-15T11:49:52Z ERROR cannot read the password: timeout
ERROR password: expired
  password: None
cannot patch "db" with kind ConfigMap: {"data":{"URL":"shop"},"metadata":{"name":"db"}}
token_type=Bearer expires_in=3600
    connect(password=os.environ["PW"])
cannot find secret shop-db-credentials-29384756
{"level":"error","msg":"enter the password: ","attempt":1}
--- PASS: TestLogin2 (0.01s)
Done. PASS=3 WARN=0 ERROR=1
+ mkdir -p /backup
+ ssh -p 22 backup@host
+ mysql -h db -P 3306 -p shop
+ find /var/lib/mysql -print
+ docker run -u 1000:1000 -p 80:80 shop
git@git.example:shop/app.git: Permission denied (publickey).
cannot reach https://example.com:8443/a@b
Back-off pulling image "registry.example/token:1.2.3"
docker://shop:v1@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
GET https://registry.example:5000/v2/shop/blobs/sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
GET https://git.example/shop/archive/9f86d081884c7d659a2feaa0c55ad015a3bf4f1b.tar.gz
GET https://10.0.0.1/apis/aws.example/v1/route53resolverendpoints
GET https://10.0.0.1/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations
cannot stop container 9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
GET https://shop.example/orders/3f2504e0-4f89-41d3-9a0c-0305e82c3301/CreateMultipartUploadRequest
`
  .trim()
  .split("\n");

const plain = (line: string): string => line.replaceAll(/[«»]/g, "");

const KEY_LINE = "aB3/".repeat(16);
const KEY = ["-----BEGIN PRIVATE KEY-----", KEY_LINE, KEY_LINE, "Zm9v+g==", "-----END PRIVATE KEY-----"];

describe("the mask", () => {
  it.each(CREDENTIALS)("hides only the credential in %s", (line) => {
    expect(masked(plain(line))).toBe(line.replaceAll(/«.*?»/g, "***"));
  });

  it.each(ORDINARY)("leaves %s", (line) => {
    expect(masked(line)).toBe(line);
  });

  it("keeps JSON valid if the password is a number", () => {
    expect(JSON.parse(masked('{"password": 20260601, "port": 5432}'))).toEqual({ password: "***", port: 5432 });
  });

  it.each(["\n", "\r\n", "\n    ", String.raw`\n`])("hides each line of a key that %j separates", (lineBreak) => {
    expect(masked(KEY.join(lineBreak))).toBe([KEY[0], "***", "***", "***", KEY[4]].join(lineBreak));
  });

  it("hides a key that is cut at either end, and leaves the line after it", () => {
    expect(masked(`3/aB3/\n${KEY_LINE}\naB3/a`)).toBe("***\n***\n***");
    expect(masked(`v+g==\n${KEY[4]}`)).toBe(`***\n${KEY[4]}`);
    expect(masked(`${KEY_LINE}\nKilled`)).toBe("***\nKilled");
  });

  it.each([
    ["Secret", "***"],
    ["ConfigMap", "c2Vj"],
  ])("prints the data of a %s in YAML as %s", (kind, shown) => {
    const documents = (url: string): string =>
      `data:\n  url: ${url}\nkind: ${kind}\nmetadata:\n  name: db\n---\ndata:\n  mode: fast\n`;
    expect(masked(documents("c2Vj"))).toBe(documents(shown));
  });

  it("masks a number in a Secret, and the values after it", () => {
    expect(masked('{"kind":"Secret","stringData":{"port":5432,"user":"ann"},"size":2}')).toBe(
      '{"kind":"Secret","stringData":{"port":"***","user":"***"},"size":2}',
    );
  });

  it("does not throw for a text that is larger than any object", () => {
    expect(masked(`password="${"a".repeat(20_000_000)}" is wrong`)).toBe('password="***" is wrong');
  });

  const pieces = [...CREDENTIALS.map(plain), ...ORDINARY, ...KEY].flatMap((line) => [
    line,
    ...line.split(/(?=[ :=@"'])/),
  ]);
  const texts = fc
    .array(fc.tuple(fc.constantFrom(...pieces), fc.constantFrom("", " ", "\n")), { maxLength: 8 })
    .map((parts) => parts.flat().join(""));

  it("changes nothing the second time, and keeps the number of lines", async () => {
    await fc.assert(
      fc.property(texts, (text) => {
        const once = masked(text);
        expect(masked(once)).toBe(once);
        expect(once.split("\n")).toHaveLength(text.split("\n").length);
      }),
      { numRuns: 1_000 },
    );
  });
});

describe("text from an object", () => {
  it("is masked before it is shortened", () => {
    expect(quoted(`${"x ".repeat(100)}password=${"hunter".repeat(50)}`)).toBe(`${"x ".repeat(100)}password=***`);
  });

  it("keeps a name that starts like a token", () => {
    expect(quoted("glpat-rotation-29384756-x7k2p")).toBe("glpat-rotation-29384756-x7k2p");
  });

  it("is stored with masked messages, and is not changed itself", () => {
    const status = { conditions: [{ reason: "token=a", message: "token=a" }], active: 1 };
    expect(withMaskedMessages(status)).toEqual({
      conditions: [{ reason: "token=a", message: "token=***" }],
      active: 1,
    });
    expect(status.conditions[0]?.message).toBe("token=a");
  });
});

const cutMessage = (length: number): string => `ord=hunter2\ntoken=${"a".repeat(length)}\nrefused`;

describe("a termination message", () => {
  it("is masked despite colors", () => {
    expect(quotedTerminationMessage("\u001B[36mpassword=\u001B[0m'hunter'\n")).toBe("password='***'");
  });

  it("shows nothing of a key, wherever the kubelet has cut it", () => {
    const log = [KEY[0], ...Array.from({ length: 40 }, () => KEY_LINE), ...KEY.slice(3), "bad key"].join("\n");
    for (let bytes = 2_048; bytes < 2_048 + 65; bytes++) {
      expect(quotedTerminationMessage(log.slice(-bytes))).toMatch(/^\.\.\.[* ]+-----END PRIVATE KEY----- bad key$/);
    }
  });

  it("loses its first line only if the kubelet may have cut off the name of a credential there", () => {
    expect(quotedTerminationMessage(cutMessage(2_022))).toBe("...token=*** refused");
    expect(quotedTerminationMessage(cutMessage(2_021))).toBe("ord=hunter2 token=*** refused");
  });
});
