#include <algorithm>
#include <filesystem>
#include <limits>
#include <map>
#include <ostream>
#include <unistd.h>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/fs/temp_file.h"
#include "common/json/writer.h"
#include "common/text/shown.h"
#include "ctl/browse/update.h"
#include "ctl/transfer/batch_writer.h"
#include "ctl/transfer/commands.h"
#include "ctl/transfer/import_source.h"
#include "ctl/transfer/stale_items.h"
#include "ctl/v3/client/key_range.h"

namespace quorate::ctl::transfer {
namespace {

// One run of `import`.
class Importing {
 public:
  struct Options {
    std::string path;
    std::vector<std::string> excludes;
    ImportOptions source;
    browse::UpdateFlags update;
    bool is_dry_run = false;
  };
  // The arguments must outlive this object.
  Importing(v3::Context& context, v3::Client& client, const Options& options,
            const SourceFiles& files)
      : context_{context},
        options_{options},
        files_{files},
        store_{client, context.flags().command_timeout},
        spool_{temp_directory(context.invocation().variable("TMPDIR"))} {}

  Outcome<> read(InputFile& file);
  Outcome<> write(const std::string& name);
  Outcome<> update(const cli::Command& root);

 private:
  [[nodiscard]] bool is_json() const {
    return context_.printer().format() == v3::OutputFormat::json;
  }
  [[nodiscard]] EntrySource entries() const;
  Result<bool> prefers_scan(browse::View& view);
  Status scan(browse::Update& changes);
  void note_excluded_keys();
  bool is_excluded(const std::string& key);
  void warn_of_unmatched() const;
  [[nodiscard]] bool is_of_hidden_file(const std::string& key) const;
  Result<bool> may_delete(const std::string& key);
  [[nodiscard]] Status check_folder(const std::string& folder) const;
  [[nodiscard]] std::string remark() const;
  void add_skipped(json::Object& out) const;
  void report(const BatchWriter& writer) const;

  v3::Context& context_;
  const Options& options_;
  const std::string& prefix_ = options_.source.prefix;
  const SourceFiles& files_;
  browse::Store store_;
  Spool spool_;
  SourceFacts facts_;
  std::vector<std::string> stale_;  // the items that the source's lists no longer have
  bool repeats_prefix_ = false;     // each key of the source begins with the prefix already
  // The new keys of whole files, by the folders that --flatten would make of them.
  std::map<std::string, std::string> unflattened_;
  // True for the keys and folders of excluded files, and false for the folders of imported files.
  std::map<std::string, bool> is_excluded_;
  std::vector<Exclusion> exclusions_;  // for the stored keys
  std::set<std::string> unmatched_ = files_.unmatched;
};

Outcome<> Importing::read(InputFile& file) {
  auto facts = files_.is_directory
                   ? read_source_directory(options_.path, files_, options_.source, store_, spool_,
                                           context_.err())
                   : read_source_file(file, options_.source, store_, spool_, context_.err());
  if (!facts) return facts.error();
  facts_ = std::move(*facts);
  for (const std::string& text : facts_.warnings) context_.err() << "Warning: " << text << ".\n";
  if (options_.update.prunes) {
    if (spool_.count() > 0) return {};
    return Failure{kExitBadInput,
                   fmt::format("{} has no keys{}, and --prune refuses an empty source. To delete "
                               "all keys of a prefix, use `del --prefix`",
                               shown(file.name()), remark()),
                   kNothingWritten};
  }
  auto stale = find_stale_items(store_.client(), store_.timeout(), prefix_, facts_.lists, spool_);
  if (!stale) return Failure{kExitError, stale.error().text, kNothingWritten};
  stale_ = std::move(*stale);
  return {};
}

// The deletions come last, so that an interruption loses no item that has only moved.
EntrySource Importing::entries() const {
  return {spool_.count(), [this](const TakeEntry& take) {
            Status taken = spool_.for_each(take);
            for (auto key = stale_.begin(); taken && key != stale_.end(); ++key) {
              taken = take({.key = *key, .value = {}, .is_deletion = true});
            }
            return taken;
          }};
}

Outcome<> Importing::write(const std::string& name) {
  warn_of_unmatched();
  BatchWriter writer{store_, {.directory = spool_.directory(), .is_dry_run = options_.is_dry_run}};
  if (const Status done = writer.write(entries(), context_.err()); !done) {
    Failure failure = import_failure(name, done.error(), kNothingWritten);
    failure.status = kExitError;
    if (writer.may_have_written()) {
      failure.after = fmt::format("{} of {} are imported. Run the import again for the rest.\n",
                                  writer.stored(), key_count_text(spool_.count()));
    }
    return failure;
  }
  report(writer);
  if (options_.is_dry_run && writer.totals().separates_objects()) {
    context_.out().flush();
    v3::note_separate_revisions("import", context_.err());
  }
  return {};
}

Outcome<> Importing::update(const cli::Command& root) {
  const char* spared_for = "a lease";
  if (!files_.hidden.empty()) spared_for = "a lease or a hidden file";
  if (!options_.excludes.empty()) {
    spared_for = "a lease, a hidden file or --exclude";
    note_excluded_keys();
  }
  browse::Update changes{context_,
                         store_,
                         {.is_json = is_json(), .is_hex = context_.flags().output.hex},
                         {.flags = options_.update,
                          .scope = {prefix_},
                          .is_dry_run = options_.is_dry_run,
                          .source = files_.is_directory ? "directory" : "source",
                          .may_delete = [this](const std::string& key) { return may_delete(key); },
                          .spared_for = spared_for}};
  const auto failure = [](const std::string& text) {
    return Failure{kExitError, text, kNothingWritten};
  };
  if (const Status sorted = spool_.sort(); !sorted) return failure(sorted.error().message);
  const auto scans = prefers_scan(changes.view());
  Status done = scans ? Status{} : scans.error();
  std::string unread;
  if (done && *scans) {
    done = scan(changes);
    if (!done && done.error().code == Code::permission_denied) {
      return failure(fmt::format("cannot read all keys below {}: {}", quoted_name(prefix_),
                                 done.error().message));
    }
  } else if (done) {
    done = look_up(changes.view(), entries(), context_.err(), unread,
                   [&](const browse::Difference& pair) { return changes.add_pair(pair); });
  }
  if (done) done = changes.end_source();
  if (!done) {
    return failure((unread.empty() ? "" : "cannot read " + quoted_name(unread) + ": ") +
                   done.error().message);
  }
  // During a `git checkout`, a file may be missing or half written for a moment.
  if (options_.update.prunes && !options_.update.is_diff) {
    const auto again = find_source_files(options_.path, options_.excludes);
    if (!again || again->files != files_.files || again->excluded != files_.excluded ||
        !again->refusals.empty()) {
      return failure("the source has changed while it was read; try again");
    }
  }
  warn_of_unmatched();
  json::Object sums;
  add_skipped(sums);
  return changes.finish(root, remark(), std::move(sums));
}

// Pages are faster than single keys, unless they are full of other keys. They need the permission
// to read the whole prefix. Settles the revision of `view`.
Result<bool> Importing::prefers_scan(browse::View& view) {
  static constexpr std::uint64_t kStoredKeysPerEntryMax = 4;
  if (options_.update.prunes) return true;
  v3::pb::RangeRequest request;
  request.set_key(browse::first_key(prefix_));
  request.set_range_end(v3::prefix_end(prefix_));
  request.set_count_only(true);
  const auto all = store_.range(request);
  if (!all) return all.error().code == Code::permission_denied ? Result<bool>{false} : all.error();
  view.revision = all->header().revision();
  return stale_.empty() &&
         std::cmp_less_equal(all->count(), kStoredKeysPerEntryMax * spool_.count());
}

Status Importing::scan(browse::Update& changes) {
  // A stored key may come before the first entry, so this needs a pass of its own.
  const std::string twice = prefix_ + prefix_;
  repeats_prefix_ = spool_
                        .for_each([&](Entry&& entry) {
                          return entry.key.starts_with(twice) ? Status{} : Error{};
                        })
                        .has_value();
  return spool_.for_each([&](Entry&& entry) {
    const browse::Entry wanted = wanted_key(std::move(entry));
    const std::int64_t created = changes.totals().created;
    Status added = changes.add(wanted);
    // web.yaml sorts before web/, so may_delete() knows of it in time.
    if (files_.is_directory && !options_.source.flattens && changes.totals().created > created) {
      unflattened_.emplace(flattened_folder(wanted.key), wanted.key);
    }
    return added;
  });
}

void Importing::note_excluded_keys() {
  for (const std::string& text : options_.excludes) {
    exclusions_.push_back(exclusion_of(text));
    // secrets.yaml stands for secrets/. But *.json would stand for every folder.
    const std::string folder = options_.source.flattens ? flattened_folder(text) : "";
    if (folder.empty() || has_wildcard(text.substr(text.rfind('/') + 1))) continue;
    exclusions_.push_back({text, exclusion_of(folder).pattern, true});
  }
  const auto note_folder = [this](const std::string& name, bool is_excluded) {
    const std::string folder = options_.source.flattens ? flattened_folder(name) : "";
    if (!folder.empty()) is_excluded_[prefix_ + folder] = is_excluded;
  };
  const auto spare = [&](const std::string& name) {
    is_excluded_[prefix_ + name] = true;
    note_folder(name, true);
  };
  for (const std::string& name : files_.excluded) spare(name);
  for (const SourceFile& file : files_.files) note_folder(file.name, false);
  // If db.yaml fills the folder of the excluded db/, only the names in that directory are spared.
  for (const std::string& name : files_.excluded) {
    if (is_excluded_[prefix_ + name]) continue;
    std::error_code error;
    for (std::filesystem::directory_iterator each{options_.path + '/' + name, error}, end;
         !error && each != end; each.increment(error)) {
      std::error_code ignored;
      spare(name + each->path().filename().string() + (each->is_directory(ignored) ? "/" : ""));
    }
    if (error) spare(name);
  }
}

// The innermost folder decides. If a.json is excluded, a/old is spared. But a/x/old is not spared
// if a/x.yaml is imported, and neither key is if a.yaml is imported. In such a filled folder, a
// pattern counts only if it names a path in there: a/old does, but a/ and old do not.
bool Importing::is_excluded(const std::string& key) {
  if (exclusions_.empty()) return false;
  auto found = is_excluded_.end();
  for (auto size = key.size(); size > prefix_.size() && found == is_excluded_.end();
       size = key.rfind('/', size - 2) + 1) {
    found = is_excluded_.find(key.substr(0, size));
  }
  bool is_spared = found != is_excluded_.end() && found->second;
  const bool is_filled = found != is_excluded_.end() && !found->second;
  for (const Exclusion& each : exclusions_) {
    const std::string head = prefix_ + each.pattern.prefix();
    if (is_filled && (head == found->first || !head.starts_with(found->first))) continue;
    if (!each.covers(std::string_view{key}.substr(prefix_.size()))) continue;
    unmatched_.erase(each.text);
    is_spared = true;
  }
  return is_spared;
}

void Importing::warn_of_unmatched() const {
  for (const std::string& text : unmatched_) {
    context_.err() << "Warning: --exclude " << shown(text) << " matches nothing.\n";
  }
}

// The directory does not lack such a key: the import has only not read it.
bool Importing::is_of_hidden_file(const std::string& key) const {
  if (files_.hidden.empty()) return false;
  const std::string path = key.substr(prefix_.size()) + '/';
  for (auto end = path.find('/'); end != std::string::npos; end = path.find('/', end + 1)) {
    if (files_.hidden.contains(path.substr(0, end))) return true;
  }
  return false;
}

Result<bool> Importing::may_delete(const std::string& key) {
  if (is_excluded(key) || facts_.skipped_keys.contains(key) || is_of_hidden_file(key)) return false;
  for (const auto& [typed, meant] : files_.misspellings) {
    if (meant.covers(std::string_view{key}.substr(prefix_.size()))) return misspelled(typed, meant);
  }
  if (repeats_prefix_ && !key.starts_with(prefix_ + prefix_)) {
    return Error{
        Code::failed_precondition,
        fmt::format("the source's keys already begin with {}, as those of an export do. "
                    "They would be stored below {}, and {} would be deleted. Remove the "
                    "prefix from the source's keys",
                    quoted_name(prefix_), quoted_name(prefix_ + prefix_), quoted_name(key))};
  }
  for (auto end = key.find('/', prefix_.size()); end != std::string::npos;
       end = key.find('/', end + 1)) {
    if (Status safe = check_folder(key.substr(0, end + 1)); !safe) return safe.error();
  }
  return true;
}

// Fails if a prune must not delete keys below `folder`.
Status Importing::check_folder(const std::string& folder) const {
  if (const auto file = unflattened_.find(folder); file != unflattened_.end()) {
    return Error{Code::failed_precondition,
                 fmt::format("{} would replace the keys below {}. Add --flatten to keep them. To "
                             "store the file whole, first import it without --prune",
                             quoted_name(file->second), quoted_name(folder))};
  }
  if (const auto path = folder.substr(prefix_.size()); files_.missing_submodules.contains(path)) {
    return Error{Code::failed_precondition,
                 fmt::format("the submodule {} is not checked out, so the keys below {} would be "
                             "deleted. Run `git submodule update --init`, and add --force if its "
                             "checkout has failed",
                             quoted_name(path), quoted_name(folder))};
  }
  // A failed `render >db.yaml` leaves an empty file.
  const auto file = facts_.empty_files.find(folder);
  if (file == facts_.empty_files.end()) return {};
  return Error{
      Code::failed_precondition,
      fmt::format("{} is empty or has no data, so the keys below {} would be deleted. If you mean "
                  "that, remove the file",
                  file->second, quoted_name(folder))};
}

std::string Importing::remark() const {
  std::string text;
  if (facts_.skipped > 0) text += fmt::format("; {} more skipped for a lease", facts_.skipped);
  const auto add = [&](std::size_t count, const char* kind) {
    if (count == 0) return;
    text += fmt::format("; {} {} {} skipped", count, kind,
                        count == 1 ? "file or directory" : "files or directories");
  };
  add(files_.hidden.size(), "hidden");
  add(files_.excluded.size(), "excluded");
  return text;
}

void Importing::add_skipped(json::Object& out) const {
  out.add_unless_empty("skipped", facts_.skipped).add_unless_empty("hidden", files_.hidden.size());
  out.add_unless_empty("excluded", files_.excluded.size());
}

void Importing::report(const BatchWriter& writer) const {
  const writes::Totals& counts = writer.totals();
  if (is_json()) {
    json::Object out;
    out.add("keys", spool_.count()).add("created", counts.created).add("changed", counts.changed);
    out.add("unchanged", writer.unchanged()).add_unless_empty("deleted", counts.deleted);
    add_skipped(out);
    context_.out() << out.add("dry_run", options_.is_dry_run).line();
    return;
  }
  context_.out() << fmt::format(
      "{} {}: {} created, {} changed, {} unchanged{}{}\n",
      options_.is_dry_run ? "would import" : "imported", key_count_text(spool_.count()),
      counts.created, counts.changed, writer.unchanged(),
      counts.deleted == 0 ? "" : fmt::format(", {} deleted", counts.deleted), remark());
}

constexpr const char* kImportDescription =
    R"(Writes the keys of a file that `export` wrote, or of a map such as {"app/name": "demo"}.
Also reads the output of `consul kv export` and of `get -w json`, and files compressed with
gzip or zstd. Without a file, or with the name -, reads standard input. In a directory, each
file's relative path is a key, and its bytes are the value.

The whole file is checked before anything is written. A key is skipped if its value is
unchanged, and it would neither gain nor lose a lease. So you can repeat an import. A key with a
TTL is attached to a new lease. Keys with equal TTLs may share a lease.

With --flatten, a list replaces the stored list: the keys at and below the consecutive indexes
from 0 are deleted, unless the file sets them. Only --prune deletes other keys.

In a directory:
- With --flatten, a YAML, JSON, .properties or .env file becomes a folder of its name without the
  extension: `port: 1` in db.yaml gives db/port. Two files that give one key are an error.
- Names that begin with a dot, such as .git, are skipped, and the summary counts them.
- A link must end inside the directory, as those of a mounted ConfigMap do, and not at a name
  that begins with a dot or is excluded.
- --exclude skips the files and directories that match. A pattern may have *, ? and **. As in
  .gitignore, a slash at its end matches only directories, and any other slash makes it a path
  from the top of the directory. A pattern that matches nothing causes a warning, or an error if
  it is another spelling of a path in the directory.
- Links, YAML aliases and --flatten may together add 64 MiB, or 100 times the directory's size.
- One run names all files that are refused.

--prune makes the prefix equal to the source: it also deletes the keys that the source lacks.
- It shows its plan and asks, unless --yes is given. It prints the revision for `undo`.
- It deletes no key with a lease, and none of a hidden or excluded file. --exclude also spares the
  stored keys and folders that match without the prefix. With --flatten, s.yaml spares s/ too.
- But it prunes each folder that an imported file fills: a/ for a.yaml, even if a.json is excluded.
  To spare a key in there, exclude its path, such as a/password.
- It skips a key changed since the plan, and exits with 1. After its writes, it reads the prefix
  again, and exits with 1 if another client has made it differ from the source.
- Deletions come last. A plan of up to 128 keys and 1 MiB is atomic, unless a key is skipped or
  is a Kubernetes object.
- It needs a prefix that ends with a slash, and the permission to read all of it. It changes
  nothing unless the user may write each key of the plan.
- It refuses an empty source, and one that changes while it is read. From a pipe, it takes only
  one JSON list or map, whose end is certain.
- It refuses to delete all present keys of the prefix, the keys of a git submodule that is not
  checked out, or those of a file that is empty or has only comments. {} empties a file's folder.
- Without --flatten, it refuses to create web.yaml and delete keys below web/.

--diff prints what would change, as `diff` does, and writes nothing. It exits with 0 if nothing
would change, and with 9 otherwise, even if --prune would refuse. It needs only read permission.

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
            {.use = "import [options] [<filename> | <directory>]",
             .summary = "Write the keys of a JSON, YAML, .properties or .env file, or a directory",
             .description = kImportDescription,
             .examples =
                 "  quoratectl import app.yaml\n"
                 "  quoratectl import app.yaml --dry-run      # only checks and counts\n"
                 "  echo '{\"app/name\": \"demo\"}' | quoratectl import\n"
                 "  quoratectl import --flatten settings.yaml # db: {port: 1} gives db/port\n"
                 "  quoratectl import --prefix shop/ application.properties\n"
                 "  consul kv export | quoratectl import\n"
                 "  quoratectl import config/ --exclude '*.md' --exclude test/\n"
                 "  quoratectl import config/ --prefix app/ --flatten --prune --diff  # review\n"
                 "  quoratectl import config/ --prefix app/ --flatten --prune --yes   # apply",
             .group = Group::key_value,
             .arguments = {cli::Argument::path}}} {
    flags().add("format", format_,
                "ndjson, json, yaml, properties or env; for a bare list of records, etcd or kv "
                "(default: inferred from the file's name or content)");
    flags().add("prefix", options_.source.prefix, "put this text before each key, such as shop/");
    flags().add("dry-run", options_.is_dry_run,
                "check the file and count the changes, but make none");
    flags().add("flatten", options_.source.flattens,
                "store each value of nested maps and lists under its own key");
    flags().add("skip-leased", options_.source.skips_leased,
                "skip the keys that have a TTL or a lease");
    flags().add("ignore-leases", options_.source.ignores_leases,
                "store keys that have a TTL or a lease as permanent keys");
    // Not a list of FlagSet, which would split a file's name at its commas.
    add_flag({.name = "exclude",
              .type = "pattern",
              .help = "in a directory, skip the files that match, such as '*.md'; may be repeated",
              .set = [this](std::string_view pattern) -> Status {
                if (pattern.empty()) return Error{Code::invalid_argument, "the pattern is empty"};
                options_.excludes.emplace_back(pattern);
                return {};
              },
              .text = [this] { return fmt::to_string(fmt::join(options_.excludes, " ")); }});
    options_.update.add_to(flags());
  }

  Outcome<> run(v3::Context& context, const std::vector<std::string>& args) override;

 private:
  std::string format_;
  Importing::Options options_;
};

Outcome<> Import::run(v3::Context& context, const std::vector<std::string>& args) {
  if (args.size() > 1 || (args.empty() && is_terminal(STDIN_FILENO))) {
    return bad_args("import needs one file, or - for standard input, or a directory");
  }
  const auto format = input_format_from_flag(format_);
  if (!format) return format.error();
  options_.source.format = *format;
  if (options_.source.skips_leased && options_.source.ignores_leases) {
    return bad_args("choose one of --skip-leased and --ignore-leases");
  }
  if (std::string wrong = options_.update.mistake(options_.source.prefix, options_.is_dry_run);
      !wrong.empty()) {
    return bad_args(std::move(wrong));
  }
  options_.path = args.empty() ? "-" : args[0];
  auto file = InputFile::open(options_.path);
  if (!file) return Failure{kExitError, file.error().message};
  const auto files = find_source_files(options_.path, options_.excludes);
  if (!files) {
    return Failure{files.error().code == Code::invalid_argument ? kExitBadInput : kExitError,
                   files.error().message, kNothingWritten};
  }
  if (files->is_directory && *format) {
    return bad_args("in a directory, each file's name tells its format: omit --format");
  }
  if (!files->is_directory && !options_.excludes.empty()) {
    return bad_args("--exclude skips files of a directory; omit it, or name a directory");
  }
  options_.source.checks_size = !options_.update.is_diff;
  options_.source.prunes = options_.update.prunes;
  options_.source.is_pipe = files->is_pipe();
  options_.source.is_directory = files->is_directory;
  if (options_.update.is_set()) context.prompt_on_standard_error();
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
  Importing importing{context, **client, options_, *files};
  if (Outcome<> read = importing.read(*file); !read) return read;
  return options_.update.is_set() ? importing.update(root()) : importing.write(file->name());
}

}  // namespace

std::unique_ptr<Command> make_import() {
  return std::make_unique<Import>();
}

}  // namespace quorate::ctl::transfer
