#include <fstream>

#include <doctest/doctest.h>

#include "server/config/flags/environment.h"
#include "tests/unit/common/temp_dir.h"
#include "tests/unit/config/try_load.h"

namespace quorate::config {
namespace {

const std::string kAgeKey = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p";
const std::string kToBucket = "--backup-url=s3://backups/prod";
const std::string kNoEffect = "has no effect on the backups";

Tried try_backup_file(const std::string& text, const std::vector<std::string>& environment = {}) {
  const TempDir dir;
  std::ofstream{dir.file("etcd.yaml")} << text << '\n';
  return try_load({"--config-file=" + dir.file("etcd.yaml")}, environment);
}

bool is_refused_with(const Tried& tried, const std::string& part) {
  return tried.error && std::string{tried.error->what()}.find(part) != std::string::npos;
}

TEST_CASE("with backups, an unknown key that asks for encryption stops the start") {
  const std::vector<std::string> lines{
      "backup-recepients: " + kAgeKey,    "backup-recipents: /keys.txt",
      "backup-reciepents: /keys.txt",     "ETCD_BACKUP_PUBLIC_KEY: x",
      "backup:\n  encrypt: true",         "encrypt-backups: true",
      "public-key: " + kAgeKey,           "encryption:\n  age:\n    to: [" + kAgeKey + "]",
      "---\nbackup-recepients: /keys.txt"};
  for (const std::string& line : lines) {
    CAPTURE(line);
    for (const char* place : {"backup-url: s3://backups/prod\n", "backup-dir: /backups\n"}) {
      CHECK(is_refused_with(try_backup_file(place + line), "is not a known setting"));
    }
    CHECK(try_backup_file("name: default\n" + line).config.has_value());
  }
  CHECK(try_backup_file("backup-dir: /a\nbackup-dir: /b\nstorage1: x").config.has_value());
}

TEST_CASE("a variable that asks for encryption stops a plain upload") {
  const std::vector<std::string> variables{"ETCD_BACKUP_RECEPIENTS=/keys.txt",
                                           "ETCD_BACKUP_RECEPIENTS=",
                                           "QUORATE_DEFAULT_BACKUP_RECIEPENTS=/keys.txt",
                                           "ETCD_BACKUP_AGE_KEY_FILE=/keys.txt",
                                           "ETCD_BACKUP_KEY=" + kAgeKey,
                                           "etcd_backup_encryption=age",
                                           "ETCD_ENCRYPT=true",
                                           "BACKUP_RECIPIENTS=rec.txt",
                                           "ETCD_AGE=" + kAgeKey,
                                           "BACKUP_RECIPIENTS=" + kAgeKey,
                                           "ECTD_BACKUP_TO=" + kAgeKey};
  const std::vector<std::string> encrypted{kToBucket, "--backup-recipients=" + kAgeKey};
  for (const std::string& variable : variables) {
    CAPTURE(variable);
    const char* const words = "would not be encrypted";
    CHECK(is_refused_with(try_load({kToBucket}, {variable}), words));
    CHECK(is_refused_with(try_backup_file("backup-url: s3://backups/prod", {variable}), words));
    CHECK(try_load({}, {variable}).config.has_value());
    CHECK(try_load(encrypted, {variable}).config.has_value());
  }
  CHECK(warns(try_load(encrypted, {"ETCD_BACKUP_RECEPIENTS=/keys.txt"}), kNoEffect));
  CHECK_FALSE(warns(try_load(encrypted, {"QUORATE_KEY=" + kAgeKey}), kNoEffect));
  CHECK(try_load({"--backup-dir=/backups"}, {"ETCDCTL_AGE=" + kAgeKey}).config.has_value());
}

TEST_CASE("any other unknown setting for backups only gets a warning") {
  for (const std::string variable :
       {"ETCD_BACKUP_RETENTION_DAYS=7", "ETCD_BACKUP_AGE=7", "ETCD_BACKUP_KEY=/tls/client.key",
        "ETCD_BACKUP_S3_SECRET_KEY=x", "ETCD_BACKUP_STORAGE_KEY=x", "ETCD_BACKUP_ENCRYPT=false",
        "ETCD_BACKUP_PATH=/mnt/encrypted", "etcd_backup_keep=3", "QUORATE_BACKUP_KEEP=3",
        "QUORATE_DEFAULT_BACKUP_K=3", "ETCD_BACKUP_SKIP_ENCRYPTION=true",
        "ETCD_BACKUP_ENCRYPT=n"}) {
    CAPTURE(variable);
    for (const Tried& tried :
         {try_load({kToBucket}, {variable}), try_load({"--backup-dir=/b"}, {variable}),
          try_backup_file("backup-dir: /b", {variable})}) {
      CHECK(tried.config.has_value());
      CHECK(warns(tried, kNoEffect));
    }
    CHECK_FALSE(warns(try_load({}, {variable}), kNoEffect));
  }
  CHECK(try_load({"--backup-dir=/b"}, {"ETCD_BACKUP_MAIL_RECIPIENTS=ops@a.test"}).config);
  CHECK(try_load({"--backup-dir=/b"}, {"ETCD_BACKUP_MAIL_RECIPIENTS=root"}).config);
  for (const std::string line : {"Backup_Kep: 3", "backup:\n  retention: 7", "backup-key: x",
                                 "client-transport-security:\n  backup-keep: 3"}) {
    CAPTURE(line);
    const Tried tried = try_backup_file("backup-url: s3://backups/prod\n" + line);
    CHECK(tried.config.has_value());
    CHECK(warns(tried, "ignored a key of the configuration file"));
  }
}

TEST_CASE("the warning about a backup script's variable hides its secret") {
  const Tried tried = try_load({"--backup-dir=/b"}, {"ETCD_BACKUP_PASSPHRASE=hunter2"});
  CHECK(warns(tried, "ETCD_BACKUP_PASSPHRASE=***"));
  CHECK_FALSE(warns(tried, "hunter2"));
}

TEST_CASE("with only --backup-dir, a refusal promises no encryption") {
  CHECK(is_refused_with(try_load({"--backup-dir=/b"}, {"ETCD_BACKUP_ENCRYPT=true"}),
                        "is not a known setting. "));
  CHECK(is_refused_with(try_load({"--backup-dir=/b --backup-recipients=r"}), "Check the quotes"));
}

TEST_CASE("a wish to encrypt stops a plain upload, unless it is switched off") {
  const std::string plain = "backup-url: s3://backups/prod\n";
  for (const char* line : {"encrypt: true", "encryption:\n  enabled: true"}) {
    CHECK(is_refused_with(try_backup_file(plain + line), "would not be encrypted"));
    CHECK(try_backup_file(plain + line + "\nbackup-recipients: " + kAgeKey).config.has_value());
  }
  for (const char* line :
       {"encrypt: false", "encrypt:", "encrypt: ''", "encryption:\n  enabled: false"}) {
    CHECK_MESSAGE(try_backup_file(plain + line).config.has_value(), line);
  }
  const Tried harmless =
      try_load({kToBucket}, {"ETCD_ENCRYPT=False", "ETCD_ENCRYPTION=", "BACKUP_RECIPIENTS=",
                             "BACKUP_MAIL_RECIPIENTS=ops@a.test", "ETCD_LETSENCRYPT=true"});
  CHECK(harmless.config.has_value());
  CHECK_FALSE(warns(harmless, "the backups are not encrypted"));
  const Tried warned = try_load({kToBucket}, {"AGE_RECIPIENTS_FILE=rec.txt"});
  CHECK(warned.config.has_value());
  CHECK(warns(warned, "the backups are not encrypted"));
}

TEST_CASE("the variables of Kubernetes and of other programs do not stop the start") {
  const Tried tried = try_load(
      {kToBucket}, {"ETCD_BACKUP_SERVICE_HOST=10.0.0.1", "ETCD_BACKUP_SERVICE_PORT=80",
                    "ETCD_BACKUP_SERVICE_PORT_HTTP=80", "ETCD_BACKUP_PORT=tcp://10.0.0.1:80",
                    "ETCD_BACKUP_PORT_80_TCP_ADDR=10.0.0.1", "ETCD_BACKUP_KEEP=3", "BACKUP_HOUR=3",
                    "QUORATE_DEFAULT_BACKUP_DIR=/backups", "SOPS_AGE_RECIPIENTS=" + kAgeKey});
  CHECK(tried.config.has_value());
  CHECK(warns(tried, "the backups are not encrypted"));
}

TEST_CASE("recipients that became part of another value stop the start") {
  const std::string part = "part of the value";
  CHECK(is_refused_with(try_load({kToBucket + " --backup-recipients=" + kAgeKey}), part));
  CHECK(is_refused_with(try_load({kToBucket + " --backup-recipients /keys.txt"}), part));
  CHECK(is_refused_with(try_load({kToBucket, "--name", "--backup-recipients=/keys.txt"}), part));
  CHECK(is_refused_with(
      try_load({}, {"ETCD_BACKUP_URL=s3://backups/prod ETCD_BACKUP_RECIPIENTS=/keys.txt"}), part));
  CHECK(is_refused_with(try_backup_file("backup-url: s3://backups/prod\n  " + kAgeKey), part));
}

TEST_CASE("a secret key of age in an unknown variable is not logged") {
  const Tried tried = try_load({kToBucket}, {"ETCD_IDENTITY=AGE-SECRET-KEY-1MADEUP"});
  CHECK(is_refused_with(tried, "holds an age key"));
  for (const std::string& line : tried.log) CHECK(line.find("MADEUP") == std::string::npos);
}

using Strings = std::vector<std::string>;

const std::string kTlsFile =
    "listen-client-urls: https://127.0.0.1:1\nlisten-peer-urls: https://127.0.0.1:2\n"
    "peer-transport-security: {auto-tls: true}\nclient-transport-security:\n  auto-tls: true\n";

Strings ignored_in(const Tried& tried) {
  if (tried.error) FAIL(std::string{tried.error->what()});
  Strings names;
  for (const IgnoredProtection& each : tried.config->auth.ignored) names.push_back(each.setting);
  return names;
}

Strings ignored_with_file(const std::string& text, Strings args = {},
                          const Strings& environment = {}) {
  const TempDir dir;
  std::ofstream{dir.file("etcd.yaml")} << text << '\n';
  args.push_back("--config-file=" + dir.file("etcd.yaml"));
  return ignored_in(try_load(args, environment));
}

Strings ignored_with_tls(Strings args, const Strings& environment = {}) {
  args.insert(args.begin(), {"--listen-client-urls=https://127.0.0.1:1", "--auto-tls",
                             "--advertise-client-urls=https://127.0.0.1:1",
                             "--listen-peer-urls=https://127.0.0.1:2", "--peer-auto-tls"});
  return ignored_in(try_load(args, environment));
}

TEST_CASE("client certificates need an https URL, unless all URLs are local") {
  const auto ignored_at = [](const std::string& urls, const std::string& more = "--name=a") {
    return ignored_in(try_load({"--listen-client-urls=" + urls, more, "--auto-tls",
                                "--advertise-client-urls=http://a:1", "--client-cert-auth",
                                "--trusted-ca-file=ca"}));
  };
  const Strings both{"--client-cert-auth", "--trusted-ca-file"};
  for (const char* urls :
       {"http://0.0.0.0:1", "http://[::]:1", "http://localhost:1,http://192.0.2.1:1"}) {
    CHECK_MESSAGE(ignored_at(urls) == both, urls);
  }
  CHECK(ignored_at("http://localhost:1", "--listen-client-http-urls=http://0.0.0.0:2") == both);
  CHECK(ignored_at("http://0.0.0.0:1", "--listen-metrics-urls=https://0.0.0.0:2") == both);
  for (const char* urls : {"http://localhost:1,http://127.0.0.2:1,http://[::1]:1", "unix://a:1",
                           "http://0.0.0.0:1,https://0.0.0.0:2"}) {
    CHECK_MESSAGE(ignored_at(urls).empty(), urls);
  }
  CHECK(ignored_at("http://localhost:1", "--listen-metrics-urls=http://0.0.0.0:2").empty());
}

TEST_CASE("peer certificates need an https URL, unless all URLs are local") {
  const std::string flag = "--peer-client-cert-auth";
  const std::string ca = "--peer-trusted-ca-file=/dev/null";
  const std::string everywhere = "--listen-peer-urls=http://0.0.0.0:1";
  CHECK(ignored_in(try_load({everywhere, flag, ca})) == Strings{flag});
  CHECK(ignored_in(try_load({flag, ca})).empty());
  CHECK(ignored_with_file("listen-peer-urls: http://0.0.0.0:1", {flag}) == Strings{flag});
  const Tried only_ca = try_load({everywhere, ca});
  REQUIRE(ignored_in(only_ca) == Strings{"--peer-trusted-ca-file"});
  CHECK_FALSE(only_ca.config->auth.ignored[0].stops_new_server);
  CHECK(ignored_with_file("peer-client-cert-auth: true", {"--peer-trusted-ca-file=ca"}).empty());
}

TEST_CASE("a flag or a variable that asks for certificates is ignored beside a file") {
  for (const std::string flag :
       {"client-cert-auth", "trusted-ca-file", "client-crl-file", "client-cert-allowed-hostname",
        "peer-client-cert-auth", "peer-trusted-ca-file", "peer-crl-file", "peer-cert-allowed-cn",
        "peer-cert-allowed-hostname"}) {
    CAPTURE(flag);
    const std::string variable = variable_name(flag);
    CHECK(ignored_with_file(kTlsFile, {"--" + flag + "=true"}) == Strings{"--" + flag});
    CHECK(ignored_with_file(kTlsFile, {}, {variable + "=true"}) == Strings{variable});
    CHECK(ignored_with_file(kTlsFile, {}, {variable + '='}).empty());
    CHECK(ignored_with_file("name: local", {"--" + flag + "=true"}).empty());
  }
  CHECK(ignored_with_file(kTlsFile, {"--client-cert-auth=false"}).empty());
  const Strings flags{"--client-cert-auth", "--trusted-ca-file=ca"};
  CHECK(ignored_with_file(kTlsFile + "  trusted-ca-file: ca", flags).empty());
  CHECK(ignored_with_file(kTlsFile + "  client-cert-auth: true", flags) ==
        Strings{"--trusted-ca-file"});
}

TEST_CASE("no other flag counts as a request for protection") {
  Config config;
  const FlagSet flags{config};
  Strings environment;
  for (const auto& [name, flag] : flags.names()) {
    if (name == "config-file" || name == "root-password-file") continue;
    environment.push_back(variable_name(name) + "=true");
  }
  // Those of the previous case, --backup-dir and --backup-url.
  CHECK(ignored_with_file(kTlsFile, {}, environment).size() == 11);
}

TEST_CASE("a place for backups is ignored protection only if the file has no such place") {
  CHECK(ignored_with_file("backup-dir: /a", {"--backup-dir=/b"}).empty());
  CHECK(ignored_with_file("backup-dir: /a", {kToBucket}) == Strings{"--backup-url"});
  CHECK(ignored_with_file("bakup-dir: /a") == Strings{"bakup-dir"});
  CHECK(
      ignored_with_file("name: default", {}, {"ETCD_BACKUPS_DIR=/a", "ETCD_BACKUP_DIR="}).empty());
}

TEST_CASE("a key that asks for protection is ignored if it is misspelt, misplaced or repeated") {
  const std::pair<std::string, std::string> cases[] = {
      {"root-pasword-file: p", "root-pasword-file"},
      {"root-password-file:", "root-password-file"},
      {"root-password: hidden", "root-password"},
      {"auth: {enabled: true}", "auth/enabled"},
      {"client-cert-auth: true", "client-cert-auth"},
      {"peer-cert-allowed-cn: [a, b]", "peer-cert-allowed-cn"},
      {"ETCD_TRUSTED_CA_FILE: ca", "ETCD_TRUSTED_CA_FILE"},
      {"client-transport-security.client-cert-auth: true",
       "client-transport-security.client-cert-auth"},
      {"  clinet-cert-auth: yes", "client-transport-security/clinet-cert-auth"},
      {"  ca-file: ca", "client-transport-security/ca-file"},
      {"  crl-file: list", "client-transport-security/crl-file"},
      {"etcd:\n  tls:\n    trusted-ca-file: ca", "etcd/tls/trusted-ca-file"},
      {"  client-cert-auth: true\nclient-transport-security: {auto-tls: true}",
       "client-transport-security/client-cert-auth"},
      {"  trusted-ca-file: ca\n  trusted-ca-file: ''", "client-transport-security/trusted-ca-file"},
      {"  client-cert-auth: true\npeer-transport-securty: {client-cert-auth: true}",
       "peer-transport-securty/client-cert-auth"},
      {"---\nroot-pasword-file: p", "root-pasword-file"},
  };
  for (const auto& each : cases) {
    CHECK_MESSAGE(ignored_with_file(kTlsFile + each.first) == Strings{each.second}, each.first);
  }
  for (const char* text : {"client-cert-auth: false", "trusted-ca-file:", "  trusted-ca-file:",
                           "  client-cert-auth: false\n  client-cert-auth: true",
                           "  client-cert-auth: true\nclient-cert-auth: true",
                           "---\nclient-cert-auth: false # later\ntrusted-ca-file: ''"}) {
    CHECK_MESSAGE(ignored_with_file(kTlsFile + text).empty(), text);
  }
}

TEST_CASE("an unknown variable is ignored protection only if it asks for some") {
  for (const std::string entry :
       {"ETCD_ROOT_PASSWORD=no", "ETCD_ROOT_PASSWD=x", "QUORATE_ROOT_PASSWORD=x",
        "ETCD_ROOT_PASWORD_FILE=p", "ETCD_ENABLE_AUTH=true", "ALLOW_NONE_AUTHENTICATION=no",
        "ALLOW_NONE_AUTHENTICATION=never", "ETCD_CLIENT_CERT_AUT=1", "etcd_client_cert_auth=true",
        "ETCD_CFG_CLIENT_CERT_AUTH=true", "ETCD_PEER_CA_FILE=ca", "ETCD_PER_TRUSTED_CA_FILE=ca"}) {
    CHECK_MESSAGE(ignored_with_tls({}, {entry}) == Strings{entry.substr(0, entry.find('='))},
                  entry);
  }
  CHECK(ignored_with_tls(
            {}, {"ETCD_ROOT_PASSWORD=", "ALLOW_NONE_AUTHENTICATION=yes", "ETCD_ENABLE_AUTH=false",
                 "ETCD_CLIENT_CERT_PATH=/a", "ETCD_CLIENT_CRT_FILE=a", "ETCD_CLIENT_CSR_FILE=a",
                 "ETCD_CA_CERT=a", "ETCD_PASSWORD=a", "ETCD_ROOT_PATH=/a", "ETCDCTL_CA_FILE=a",
                 "ETCD_AUTH_PORT=tcp://192.0.2.1:80", "MINIO_ROOT_PASSWORD=a"})
            .empty());
}

TEST_CASE("another setting may give the protection") {
  const Strings variables{"ETCD_ROOT_PASSWORD=x", "ALLOW_NONE_AUTHENTICATION=no"};
  CHECK(ignored_with_tls({"--root-password-file=p"}, variables).empty());
  CHECK(ignored_with_tls({"--client-cert-auth"}, variables) == Strings{"ETCD_ROOT_PASSWORD"});
  CHECK(ignored_with_tls({}, {variables[0], variables[1], "QUORATE_IMAGE_DATA_DIR=/a"}).empty());
}

TEST_CASE("a request for protection is found inside another value") {
  const Strings flag{"--client-cert-auth"};
  CHECK(ignored_with_tls({"--host-whitelist", "--client-cert-auth"}) == flag);
  CHECK(ignored_with_tls({"--name=a --client-cert-auth"}) == flag);
  CHECK(ignored_with_tls({}, {"ETCD_OPTS=--name a --client-cert-auth"}) == flag);
  CHECK(ignored_with_tls(flag, {"ETCD_OPTS=--name a --client-cert-auth"}).empty());
  CHECK(ignored_with_tls({}, {"ETCD_NAME=a ETCD_CLIENT_CERT_AUTH=true"}) ==
        Strings{"ETCD_CLIENT_CERT_AUTH"});
}

TEST_CASE("a request for protection is found in the file of Bitnami's variable") {
  const TempDir dir;
  const Strings variable{"ETCD_CONF_FILE=" + dir.file("etcd.yaml")};
  CHECK(ignored_with_tls({}, variable).empty());
  std::ofstream{dir.file("etcd.yaml")} << "client-transport-security: {client-cert-auth: true}\n";
  CHECK(ignored_with_tls({}, variable) == Strings{"client-cert-auth"});
}

}  // namespace
}  // namespace quorate::config
