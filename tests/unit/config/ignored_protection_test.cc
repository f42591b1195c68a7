#include <fstream>

#include <doctest/doctest.h>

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

}  // namespace
}  // namespace quorate::config
