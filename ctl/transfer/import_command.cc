#include <cctype>
#include <limits>
#include <ostream>
#include <unistd.h>

#include <fmt/format.h>

#include "common/fs/temp_file.h"
#include "common/json/writer.h"
#include "ctl/shell/io/transfer_progress.h"
#include "ctl/transfer/batch_writer.h"
#include "ctl/transfer/commands.h"
#include "ctl/transfer/documents.h"
#include "ctl/transfer/duplicates.h"
#include "ctl/transfer/entry_builder.h"
#include "ctl/transfer/flattener.h"
#include "ctl/transfer/format.h"
#include "ctl/transfer/read/readers.h"
#include "ctl/transfer/stale_items.h"
#include "ctl/v3/client/kube_objects.h"
#include "ctl/v3/client_command.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::transfer {
namespace {

constexpr const char* kNothingWritten = "Nothing was written.\n";

// Errors that name a line get the file's name in front.
Failure import_failure(const InputFile& file, const Error& error, std::string after) {
  if (error.code != Code::invalid_argument) return {kExitError, error.message, std::move(after)};
  return {kExitBadInput, file.name() + ", " + error.message, std::move(after)};
}

struct ImportOptions {
  std::optional<Format> format;  // of --format
  std::string prefix;
  bool flattens = false;
  bool skips_leased = false;
  bool ignores_leases = false;
};

std::optional<Dialect> dialect_named_by(std::optional<Format> format) {
  if (format == Format::etcd) return Dialect::etcd;
  if (format == Format::kv) return Dialect::page;
  return std::nullopt;
}

bool joins_words(const std::string& prefix, const std::string& key) {
  const auto is_in_word = [](unsigned char c) { return std::isalnum(c) != 0; };
  return !prefix.empty() && is_in_word(prefix.back()) && is_in_word(key.front());
}

// Reads and checks a whole file, and puts its entries into the spool.
class FileCheck {
 public:
  // The arguments must outlive the check.
  FileCheck(InputFile& file, const ImportOptions& options, browse::Store& store, Spool& spool,
            std::ostream& err)
      : file_{file},
        file_bytes_{file.size()},
        options_{options},
        store_{store},
        spool_{spool},
        source_{file,
                [&store](std::size_t bytes) {
                  return fits(store, {"k", std::string(bytes, 0)});
                }},
        progress_{"checking", Unit::bytes, err},
        pipe_progress_{err} {}

  // Returns the warnings.
  Outcome<std::vector<std::string>> run();
  [[nodiscard]] std::uint64_t skipped() const { return skipped_; }
  [[nodiscard]] const ListSizes& lists() const { return flattener_.outer_lists(); }

 private:
  Status read();
  Status settle();
  Status take(Entry&& entry);

  InputFile& file_;
  const std::uint64_t file_bytes_;
  const ImportOptions& options_;
  browse::Store& store_;
  Spool& spool_;
  TextSource source_;
  TransferProgress progress_;
  ProgressLine pipe_progress_;
  const TakeEntry take_entry_ = [this](Entry&& entry) { return take(std::move(entry)); };
  Flattener flattener_{take_entry_};
  DocumentCheck documents_;
  Problems problems_;
  std::vector<std::string> warnings_;
  LineList nulls_;
  LineList variables_;
  LineList shell_syntax_;
  Entry largest_;
  std::uint64_t skipped_ = 0;
};

Outcome<std::vector<std::string>> FileCheck::run() {
  const std::string section = first_ini_section(source_.peek());
  Status done = read();
  if (done) done = settle();
  if (!section.empty()) {
    const std::string cause = quoted_name(section) +
                              " begins an INI section, and INI files are not supported. Remove the "
                              "sections, write full names as in db/port=5432, and use --format "
                              "properties";
    // Only .properties can read the header, as a name without a value.
    if (done && problems_.is_empty()) {
      warnings_.push_back(cause);
    } else if (done || done.error().code == Code::invalid_argument) {
      return import_failure(file_, {Code::invalid_argument, cause}, kNothingWritten);
    }
  }
  if (done && problems_.is_empty()) return std::move(warnings_);
  std::vector<Failure> failures;
  for (std::string& text : problems_.texts()) {
    failures.push_back(import_failure(file_, {Code::invalid_argument, std::move(text)}, {}));
  }
  if (!done) failures.push_back(import_failure(file_, done.error(), {}));
  Failure failure = failures.front();
  for (std::size_t i = 1; i < failures.size(); ++i)
    failure.after += "Error: " + failures[i].text + '\n';
  failure.after += kNothingWritten;
  return failure;
}

Status FileCheck::read() {
  if (source_.peek().starts_with("```")) {
    return bad_line(1, "remove the lines with ```, which belong to Markdown");
  }
  const auto by_name = format_from_name(file_.name());
  const auto format =
      options_.format ? options_.format : format_from_content(source_.peek(), by_name);
  if (format == Format::properties) return read_properties(source_, take_entry_);
  if (format == Format::env) return read_env(source_, take_entry_);
  using Shapes = EntryBuilder::Shapes;
  const auto dialect = dialect_named_by(format);
  EntryBuilder builder{
      format == Format::ndjson || dialect ? Shapes::records : Shapes::records_or_map, dialect,
      take_entry_, problems_};
  Events& events = options_.flattens ? static_cast<Events&>(flattener_) : builder;
  Status done = !format || format == Format::yaml
                    ? read_yaml(source_, events, format ? Certainty::named : Certainty::assumed)
                    : read_json(source_, events);
  const bool is_named_json = (options_.format ? options_.format : by_name) == Format::json;
  if (done && is_named_json && !source_.has_tokens()) {
    return bad_line(1, "the file has no JSON value; did the export fail? For no keys, write []");
  }
  if (done && problems_.is_empty()) done = builder.finish();
  for (std::string& warning : builder.warnings()) warnings_.push_back(std::move(warning));
  return done;
}

// The checks that need all entries.
Status FileCheck::settle() {
  if (Status merged = documents_.end_document(); !merged) return merged;
  std::function<bool(const Entry&)> is_replaced;
  if (flattener_.has_later_lists()) {
    is_replaced = [this](const Entry& entry) {
      const auto key = std::string_view{entry.key}.substr(options_.prefix.size());
      return flattener_.is_in_replaced_list(key, entry.layer);
    };
  }
  const auto replaced = settle_duplicates(spool_, is_replaced, problems_);
  if (!replaced) return replaced.error();
  const auto warn = [this](const LineList& lines, const char* text) {
    if (!lines.is_empty()) warnings_.push_back(lines.text() + ": " + text);
  };
  warn(nulls_, "a name has null, a comment or no value, so its key gets an empty value");
  warn(*replaced, "a later line sets the same key or list, and replaces this value");
  warn(variables_, "${NAME} is stored as it is, and not expanded; so are $NAME and `command`");
  warn(shell_syntax_,
       "a shell would read this value differently; it is stored as it is. Put it in single quotes");
  return spool_.count() > 0 ? check_size(store_, largest_) : Status{};
}

Status FileCheck::take(Entry&& entry) {
  if (file_bytes_ > 0) {
    progress_.show(source_.bytes_read(), file_bytes_);
  } else if (pipe_progress_.is_due()) {
    pipe_progress_.show("checked " + key_count_text(spool_.count()));
  }
  if (Status merged = documents_.add(entry); !merged) return merged;
  if (entry.key.empty()) return problems_.note(bad_line(entry.line, "the key is empty"));
  if (options_.skips_leased && (entry.had_lease || entry.ttl_seconds > 0)) {
    ++skipped_;
    return {};
  }
  if (options_.ignores_leases) {
    entry.ttl_seconds = 0;
  } else if (entry.had_lease) {
    return problems_.note(bad_line(
        entry.line, quoted_name(entry.key) +
                        " had a lease, and the file does not have its TTL. Skip such keys "
                        "with --skip-leased, or store them without a lease with --ignore-leases"));
  }
  if (entry.is_null) nulls_.add(entry.line);
  if (entry.has_variable) variables_.add(entry.line);
  if (entry.has_shell_syntax && !entry.has_variable) shell_syntax_.add(entry.line);
  if (spool_.count() == 0 && joins_words(options_.prefix, entry.key)) {
    warnings_.push_back("--prefix does not end with /, so the first key is " +
                        quoted_name(options_.prefix + entry.key));
  }
  entry.key.insert(0, options_.prefix);
  Status added = spool_.add(entry);
  if (entry_bytes(entry) > entry_bytes(largest_)) largest_ = std::move(entry);
  return added;
}

constexpr const char* kImportDescription =
    R"(Writes the keys of a file that `export` wrote, or of a map such as {"app/name": "demo"}.
Also reads the output of `consul kv export` and of `get -w json`, and files compressed with
gzip or zstd. Without a file, or with the name -, reads standard input.

The whole file is checked before anything is written. A key is skipped if its value is
unchanged, and it would neither gain nor lose a lease. So you can repeat an import. A key with a
TTL is attached to a new lease. Keys with equal TTLs may share a lease.

With --flatten, a list replaces the stored list: the keys at and below the consecutive indexes
from 0 are deleted, unless the file sets them. No other key is ever deleted.

These are errors: duplicate or empty keys, unknown fields, null in a record, nested values without
--flatten, mixed record formats, and values larger than the server's --max-request-bytes. Up to
20 different errors are reported, but a syntax error ends the check.

In JSON and YAML maps:
- Comments are accepted, even in JSON. So are YAML's !!binary, aliases and merge keys.
- A null becomes an empty value, with a warning. {} and [] create no key.
- A later YAML document replaces the values and lists of earlier documents, with a warning.
- Each Kubernetes object or Spring profile needs a file of its own. This includes the profiles
  that #--- separates in a .properties file.
- Tags such as !Ref are rejected. A tag on a whole document is ignored, and so is !ruby/... on a
  map or list.
- A map with at most 16 fields is read as one record if it has the field `key` or `key_base64`.

In .env files:
- Within double quotes, the escapes are `\n \r \t \" \$ \\`.
- `export A=1 B=2` sets two keys. On other lines, an unquoted value extends to the end of the
  line. A warning is printed if a shell would read the value differently, as in `A=~/x`.
- If a name is repeated, its last value wins, with a warning. The same holds for .properties files.

In the output of other commands:
- Consul's folders become keys with empty values, and Consul's flags are dropped.
- The output of `get --keys-only` is rejected. Output that --limit has truncated causes a warning.
- A record with only the fields `key` and `value` is never decoded from base64. A warning is
  printed if the values of all such records look like base64.)";

class Import final : public v3::ClientCommand {
 public:
  Import()
      : ClientCommand{
            {.use = "import [options] [<filename>]",
             .summary = "Write the keys of a JSON, YAML, .properties or .env file",
             .description = kImportDescription,
             .examples =
                 "  quoratectl import app.yaml\n"
                 "  quoratectl import app.yaml --dry-run      # only checks and counts\n"
                 "  echo '{\"app/name\": \"demo\"}' | quoratectl import\n"
                 "  quoratectl import --flatten settings.yaml # db: {port: 1} gives db/port\n"
                 "  quoratectl import --prefix shop/ application.properties\n"
                 "  consul kv export | quoratectl import",
             .group = Group::key_value}} {
    flags().add("format", format_,
                "ndjson, json, yaml, properties or env; for a bare list of records, etcd or kv "
                "(default: inferred from the file's name or content)");
    flags().add("prefix", options_.prefix, "put this text before each key, such as shop/");
    flags().add("dry-run", is_dry_run_, "check the file and count the changes, but make none");
    flags().add("flatten", options_.flattens,
                "store each value of nested maps and lists under its own key");
    flags().add("skip-leased", options_.skips_leased, "skip the keys that have a TTL or a lease");
    flags().add("ignore-leases", options_.ignores_leases,
                "store keys that have a TTL or a lease as permanent keys");
  }

  Outcome<> run(v3::Context& context, const std::vector<std::string>& args) override;

 private:
  Outcome<> import_file(v3::Context& context, v3::Client& client, InputFile& file) const;
  void report(v3::Context& context, const BatchWriter& writer, std::uint64_t skipped) const;

  std::string format_;
  ImportOptions options_;
  bool is_dry_run_ = false;
};

Outcome<> Import::run(v3::Context& context, const std::vector<std::string>& args) {
  if (args.size() > 1 || (args.empty() && is_terminal(STDIN_FILENO))) {
    return bad_args("import needs one file, or - for standard input");
  }
  const auto format = input_format_from_flag(format_);
  if (!format) return format.error();
  options_.format = *format;
  if (options_.skips_leased && options_.ignores_leases) {
    return bad_args("choose one of --skip-leased and --ignore-leases");
  }
  auto file = InputFile::open(args.empty() ? "-" : args[0]);
  if (!file) return Failure{kExitError, file.error().message};
  auto config = context.client_config();
  if (!config) return config.error();
  const v3::OutputFormat output = context.printer().format();
  if (output != v3::OutputFormat::simple && output != v3::OutputFormat::json) {
    return Failure{kExitBadFeature, "import supports only the output formats simple and json"};
  }
  // Only the server limits the size of a value, unless the user has set a limit.
  if (config->send_bytes_max == 0) {
    config->send_bytes_max = config->receive_bytes_max > 0
                                 ? config->receive_bytes_max
                                 : std::size_t{std::numeric_limits<std::int32_t>::max()};
  }
  const auto client = v3::Client::make(context.loop(), *config, context.err());
  if (!client) return client.error();
  return import_file(context, **client, *file);
}

Outcome<> Import::import_file(v3::Context& context, v3::Client& client, InputFile& file) const {
  const std::string directory = temp_directory(context.invocation().variable("TMPDIR"));
  Spool spool{directory};
  browse::Store store{client, context.flags().command_timeout};
  std::optional<FileCheck> check{std::in_place, file, options_, store, spool, context.err()};
  const auto warnings = check->run();
  const std::uint64_t skipped = check->skipped();
  const ListSizes lists = check->lists();
  check.reset();  // clears its progress line
  if (!warnings) return warnings.error();
  for (const std::string& warning : *warnings) context.err() << "Warning: " << warning << ".\n";
  const auto stale =
      find_stale_items(client, context.flags().command_timeout, options_.prefix, lists, spool);
  if (!stale) return Failure{kExitError, stale.error().text, kNothingWritten};
  // The deletions come last, so that an interruption loses no item that has only moved.
  const auto for_each = [&](const TakeEntry& take) {
    Status taken = spool.for_each(take);
    for (auto key = stale->begin(); taken && key != stale->end(); ++key) {
      taken = take({.key = *key, .value = {}, .is_deletion = true});
    }
    return taken;
  };
  BatchWriter writer{store, {.directory = directory, .is_dry_run = is_dry_run_}};
  if (const Status done = writer.write({spool.count(), for_each}, context.err()); !done) {
    Failure failure = import_failure(file, done.error(), kNothingWritten);
    failure.status = kExitError;
    if (writer.may_have_written()) {
      failure.after = fmt::format("{} of {} are imported. Run the import again for the rest.\n",
                                  writer.stored(), key_count_text(spool.count()));
    }
    return failure;
  }
  report(context, writer, skipped);
  if (is_dry_run_ && writer.totals().separates_objects()) {
    context.out().flush();
    v3::note_separate_revisions("import", context.err());
  }
  return {};
}

void Import::report(v3::Context& context, const BatchWriter& writer, std::uint64_t skipped) const {
  const browse::Totals& counts = writer.totals();
  const auto keys =
      static_cast<std::uint64_t>(counts.created + counts.changed + writer.unchanged());
  if (context.printer().format() == v3::OutputFormat::json) {
    json::Object out;
    out.add("keys", keys).add("created", counts.created).add("changed", counts.changed);
    out.add("unchanged", writer.unchanged()).add_unless_empty("deleted", counts.deleted);
    out.add_unless_empty("skipped", skipped);
    context.out() << out.add("dry_run", is_dry_run_).line();
    return;
  }
  context.out() << fmt::format(
      "{} {}: {} created, {} changed, {} unchanged{}{}\n",
      is_dry_run_ ? "would import" : "imported", key_count_text(keys), counts.created,
      counts.changed, writer.unchanged(),
      counts.deleted == 0 ? "" : fmt::format(", {} deleted", counts.deleted),
      skipped == 0 ? "" : fmt::format("; {} more skipped for a lease", skipped));
}

}  // namespace

std::unique_ptr<Command> make_import() {
  return std::make_unique<Import>();
}

}  // namespace quorate::ctl::transfer
