#include "ctl/transfer/import_source.h"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <ostream>

#include <fmt/format.h>

#include "common/text/shown.h"
#include "ctl/shell/io/terminal.h"
#include "ctl/shell/io/transfer_progress.h"
#include "ctl/transfer/batch_writer.h"
#include "ctl/transfer/documents.h"
#include "ctl/transfer/duplicates.h"
#include "ctl/transfer/entry_builder.h"
#include "ctl/transfer/read/readers.h"

namespace quorate::ctl::transfer {
namespace {

std::optional<Dialect> dialect_named_by(std::optional<Format> format) {
  if (format == Format::etcd) return Dialect::etcd;
  if (format == Format::kv) return Dialect::page;
  return std::nullopt;
}

void warn_of_joined_words(const std::string& prefix, const std::string& key, SourceFacts& facts) {
  const auto is_in_word = [](unsigned char c) { return std::isalnum(c) != 0; };
  if (prefix.empty() || !is_in_word(prefix.back()) || !is_in_word(key.front())) return;
  facts.warnings.push_back("--prefix does not end with /, so the first key is " +
                           quoted_name(prefix + key));
}

// The reader of a pipe does not see whether the writer has failed.
Error uncertain_end() {
  return {Code::invalid_argument,
          "a pipe may end early, so --prune takes only one JSON list or map from it. Use --format "
          "json at both ends, or give a file"};
}

// One failure that prints them all, and has the first one's status. Requires: there is one at
// least.
Failure joined_failure(const std::vector<Failure>& failures, const std::string& last_lines) {
  Failure all = failures.front();
  for (std::size_t i = 1; i < failures.size(); ++i) {
    all.after += "Error: " + failures[i].text + '\n' + failures[i].after;
  }
  all.after += last_lines;
  return all;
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
        spool_{spool},
        source_{file,
                [&store](std::size_t bytes) {
                  return fits(store, {"k", std::string(bytes, 0)});
                }},
        progress_{"checking", Unit::bytes, err},
        pipe_progress_{err} {}

  Outcome<SourceFacts> run();
  [[nodiscard]] const Entry& largest() const { return largest_; }
  // The file's size with its aliases resolved, or that of its keys and values if that is more.
  [[nodiscard]] std::uint64_t expanded_bytes() const {
    return std::max(yaml_bytes_, entries_bytes_);
  }

 private:
  Status read();
  Status settle();
  Status take(Entry&& entry);

  InputFile& file_;
  const std::uint64_t file_bytes_;
  const ImportOptions& options_;
  Spool& spool_;
  TextSource source_;
  TransferProgress progress_;
  ProgressLine pipe_progress_;
  const TakeEntry take_entry_ = [this](Entry&& entry) { return take(std::move(entry)); };
  Flattener flattener_{take_entry_, options_.is_directory};
  DocumentCheck documents_;
  Problems problems_;
  SourceFacts facts_;
  Entry largest_;
  std::uint64_t yaml_bytes_ = 0;
  std::uint64_t entries_bytes_ = 0;
  LineList nulls_;
  LineList variables_;
  LineList shell_syntax_;
};

Outcome<SourceFacts> FileCheck::run() {
  const std::string section = first_ini_section(source_.peek());
  Status done = read();
  if (done) done = settle();
  progress_.clear();
  pipe_progress_.clear();
  if (spool_.count() == 0 && facts_.skipped == 0 && !flattener_.has_map()) {
    facts_.empty_files.emplace(options_.prefix, shown(file_.name()));
  }
  if (!section.empty()) {
    const std::string cause = quoted_name(section) +
                              " begins an INI section, and INI files are not supported. Remove the "
                              "sections, write full names as in db/port=5432, and use --format "
                              "properties";
    // Only .properties can read the header, as a name without a value.
    if (done && problems_.is_empty()) {
      facts_.warnings.push_back(cause);
    } else if (done || done.error().code == Code::invalid_argument) {
      return import_failure(file_.name(), {Code::invalid_argument, cause}, {});
    }
  }
  if (done && problems_.is_empty()) return std::move(facts_);
  std::vector<Failure> failures;
  for (std::string& text : problems_.texts()) {
    failures.push_back(import_failure(file_.name(), {Code::invalid_argument, std::move(text)}, {}));
  }
  if (!done) failures.push_back(import_failure(file_.name(), done.error(), {}));
  return joined_failure(failures, {});
}

Status FileCheck::read() {
  if (source_.peek().starts_with("```")) {
    return bad_line(1, "remove the lines with ```, which belong to Markdown");
  }
  const auto by_name = format_from_name(file_.name());
  const auto format =
      options_.format ? options_.format : format_from_content(source_.peek(), by_name);
  const bool needs_certain_end = options_.prunes && options_.is_pipe;
  if (needs_certain_end && format != Format::json && !dialect_named_by(format)) {
    return uncertain_end();
  }
  if (format == Format::properties) return read_properties(source_, take_entry_);
  if (format == Format::env) return read_env(source_, take_entry_);
  using Shapes = EntryBuilder::Shapes;
  const auto dialect = dialect_named_by(format);
  EntryBuilder builder{
      format == Format::ndjson || dialect ? Shapes::records : Shapes::records_or_map, dialect,
      take_entry_, problems_};
  Events& events = options_.flattens ? static_cast<Events&>(flattener_) : builder;
  Status done =
      !format || format == Format::yaml
          ? read_yaml(source_, events, format ? Certainty::named : Certainty::assumed, &yaml_bytes_)
          : read_json(source_, events);
  const bool is_named_json = (options_.format ? options_.format : by_name) == Format::json;
  if (done && is_named_json && !source_.has_tokens()) {
    return bad_line(1, "the file has no JSON value; did the export fail? For no keys, write []");
  }
  if (done && problems_.is_empty()) done = builder.finish();
  if (done && needs_certain_end && !builder.has_certain_end() && !flattener_.has_certain_end()) {
    return uncertain_end();
  }
  if (done && options_.prunes && builder.is_partial()) {
    return Error{Code::invalid_argument,
                 "the response was truncated by a limit, so --prune would delete the other keys"};
  }
  for (std::string& warning : builder.warnings()) facts_.warnings.push_back(std::move(warning));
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
    if (!lines.is_empty()) facts_.warnings.push_back(lines.text() + ": " + text);
  };
  warn(nulls_, "a name has null, a comment or no value, so its key gets an empty value");
  warn(*replaced, "a later line sets the same key or list, and replaces this value");
  warn(variables_, "${NAME} is stored as it is, and not expanded; so are $NAME and `command`");
  warn(shell_syntax_,
       "a shell would read this value differently; it is stored as it is. Put it in single quotes");
  facts_.lists = flattener_.outer_lists();
  return {};
}

Status FileCheck::take(Entry&& entry) {
  if (file_bytes_ > 0) {
    progress_.show(source_.bytes_read(), file_bytes_);
  } else if (pipe_progress_.is_due()) {
    pipe_progress_.show("checked " + key_count_text(spool_.count()));
  }
  if (Status merged = documents_.add(entry); !merged) return merged;
  entries_bytes_ += entry_bytes(entry);
  if (entry.key.empty()) return problems_.note(bad_line(entry.line, "the key is empty"));
  if (options_.skips_leased && (entry.had_lease || entry.ttl_seconds > 0)) {
    ++facts_.skipped;
    if (options_.prunes) facts_.skipped_keys.insert(options_.prefix + entry.key);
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
  if (spool_.count() == 0) warn_of_joined_words(options_.prefix, entry.key, facts_);
  entry.key.insert(0, options_.prefix);
  Status added = spool_.add(entry);
  if (entry_bytes(entry) > entry_bytes(largest_)) largest_ = std::move(entry);
  return added;
}

// Reads the files of a directory into one spool. An entry's layer is the number of its file.
class DirectoryCheck {
 public:
  // The arguments must outlive the check.
  DirectoryCheck(const std::string& directory, const SourceFiles& found,
                 const ImportOptions& options, browse::Store& store, Spool& spool)
      : directory_{directory}, found_{found}, options_{options}, store_{store}, spool_{spool} {}

  Outcome<SourceFacts> run(std::ostream& err);

 private:
  // The largest entry of a file, without its value.
  struct Largest {
    Entry entry;
    std::size_t bytes = 0;
  };

  [[nodiscard]] std::string path_of(std::size_t number) const {
    return (std::filesystem::path{directory_} / files_[number].name).string();
  }
  void refuse(const Error& error);
  Outcome<> read_all(std::ostream& err);
  Outcome<> read(InputFile& file, std::size_t number);
  Outcome<> flatten(InputFile& file, std::size_t number, const std::string& folder);
  Result<std::string> read_value(InputFile& file, std::uint64_t bytes);
  Status take(Entry&& entry, std::size_t number);
  Status check_duplicates();
  Status check_sizes();

  const std::string& directory_;
  const SourceFiles& found_;
  const std::vector<SourceFile>& files_ = found_.files;
  const ImportOptions& options_;
  browse::Store& store_;
  Spool& spool_;
  SourceFacts facts_;
  Expansion expansion_ = found_.expansion;
  std::vector<Largest> largest_ = std::vector<Largest>(files_.size());
  std::vector<Failure> refusals_;
};

Outcome<SourceFacts> DirectoryCheck::run(std::ostream& err) {
  for (const Error& error : found_.refusals) refuse(error);
  const Outcome<> read = read_all(err);
  Status checked = read ? check_duplicates() : Status{};
  if (read && checked && options_.checks_size) checked = check_sizes();
  std::string last_lines = refusals_.empty() ? "" : "--exclude PATTERN skips files.\n";
  if (!read) refusals_.push_back(read.error());
  if (!checked) refuse(checked.error());
  if (refusals_.empty()) return std::move(facts_);
  return joined_failure(refusals_, last_lines.append(kNothingWritten));
}

void DirectoryCheck::refuse(const Error& error) {
  refusals_.emplace_back(error.code == Code::invalid_argument ? kExitBadInput : kExitError,
                         error.message);
}

// Goes on after a refused file. Any other failure, such as a full disk, would recur with each file.
Outcome<> DirectoryCheck::read_all(std::ostream& err) {
  TransferProgress progress{"checking", Unit::bytes, err};
  std::uint64_t whole = 0;
  for (const SourceFile& file : files_) whole += file.bytes;
  std::uint64_t bytes = 0;
  for (std::size_t number = 0; number < files_.size(); bytes += files_[number++].bytes) {
    if (whole > 0) progress.show(bytes, whole);
    auto file = InputFile::open(path_of(number));
    if (!file) {
      refuse(file.error());
    } else if (Outcome<> done = read(*file, number); !done) {
      if (done.error().status != kExitBadInput) return done;
      refusals_.push_back(done.error());
    }
    if (const Status within = expansion_.check(path_of(number)); !within) {
      return Failure{kExitBadInput, within.error().message};
    }
  }
  return {};
}

Outcome<> DirectoryCheck::read(InputFile& file, std::size_t number) {
  const std::string& name = files_[number].name;
  if (number == 0) warn_of_joined_words(options_.prefix, name, facts_);
  if (options_.flattens) {
    const std::string folder = flattened_folder(name);
    if (!folder.empty()) return flatten(file, number, folder);
  }
  auto value = read_value(file, files_[number].bytes);
  const Status taken =
      value ? take({options_.prefix + name, std::move(*value)}, number) : Status{value.error()};
  return taken ? Outcome<>{} : import_failure(file.name(), taken.error(), {});
}

Outcome<> DirectoryCheck::flatten(InputFile& file, std::size_t number, const std::string& folder) {
  ImportOptions options = options_;
  options.prefix += folder;
  Spool entries{spool_.directory()};
  std::ostream no_progress{nullptr};
  FileCheck check{file, options, store_, entries, no_progress};
  auto found = check.run();
  expansion_.added_bytes +=
      check.expanded_bytes() - std::min(check.expanded_bytes(), files_[number].bytes);
  if (!found) return found.error();
  for (const std::string& text : found->warnings) {
    facts_.warnings.push_back(shown(file.name()) + ", " + text);
  }
  for (const auto& [list, size] : found->lists) facts_.lists[folder + list] = size;
  facts_.skipped += found->skipped;
  facts_.skipped_keys.merge(found->skipped_keys);
  facts_.empty_files.merge(found->empty_files);
  const Status taken =
      entries.for_each([&](Entry&& entry) { return take(std::move(entry), number); });
  return taken ? Outcome<>{} : import_failure(file.name(), taken.error(), {});
}

// A file of gigabytes must not fill the memory, so the server is asked about growing sizes first.
Result<std::string> DirectoryCheck::read_value(InputFile& file, std::uint64_t bytes) {
  for (std::size_t tried = kInputBytesMax; tried < bytes; tried *= 2) {
    const auto is_fit = fits(store_, {"k", std::string(tried, 0)});
    if (!is_fit) return is_fit.error();
    if (*is_fit) continue;
    return Error{Code::invalid_argument,
                 fmt::format("{} bytes are more than the request size limit; raise "
                             "--max-request-bytes",
                             bytes)};
  }
  auto value = file.read_rest(bytes);
  if (!value || value->size() == bytes) return value;
  return Error{Code::aborted, shown(file.name()) + " has changed while it was read; try again"};
}

Status DirectoryCheck::take(Entry&& entry, std::size_t number) {
  if (entry_bytes(entry) > largest_[number].bytes) {
    largest_[number] = {{entry.key, {}, entry.ttl_seconds, entry.line, false, number},
                        entry_bytes(entry)};
  }
  entry.layer = number;
  entry.line = 0;  // later errors name no file
  return spool_.add(entry);
}

// Refuses each pair of files once.
Status DirectoryCheck::check_duplicates() {
  if (spool_.is_ascending()) return {};
  if (Status sorted = spool_.sort(); !sorted) return sorted;
  std::set<std::pair<std::uint64_t, std::uint64_t>> pairs;
  Entry last;
  return spool_.for_each([&](Entry&& entry) {
    const auto [first, second] = std::minmax(last.layer, entry.layer);
    if (entry.key == last.key && pairs.emplace(first, second).second) {
      refusals_.emplace_back(
          kExitBadInput,
          fmt::format("{} and {} both give the key {}; remove it from one of them",
                      shown(path_of(first)), shown(path_of(second)), quoted_name(entry.key)));
    }
    last = std::move(entry);
    return Status{};
  });
}

// Asks about the files from the largest entry downwards, until one fits.
Status DirectoryCheck::check_sizes() {
  std::ranges::stable_sort(largest_, std::greater{}, &Largest::bytes);
  for (const Largest& largest : largest_) {
    if (largest.bytes == 0) break;
    Entry entry = largest.entry;
    entry.value.resize(largest.bytes - entry.key.size());
    Status fit = check_size(store_, entry);
    if (fit || fit.error().code != Code::invalid_argument) return fit;
    refusals_.push_back(import_failure(path_of(entry.layer), fit.error(), {}));
  }
  return {};
}

}  // namespace

Failure import_failure(const std::string& file, const Error& error, std::string after) {
  if (error.code != Code::invalid_argument) return {kExitError, error.message, std::move(after)};
  return {kExitBadInput, shown(file) + ", " + error.message, std::move(after)};
}

std::string flattened_folder(const std::string& name) {
  const std::string extension = std::filesystem::path{name}.extension().string();
  const auto format = format_from_name(extension);
  if (!format || format == Format::ndjson) return "";
  return name.substr(0, name.size() - extension.size()) + '/';
}

Outcome<SourceFacts> read_source_file(InputFile& file, const ImportOptions& options,
                                      browse::Store& store, Spool& spool, std::ostream& err) {
  FileCheck check{file, options, store, spool, err};
  auto facts = check.run();
  if (!facts) return joined_failure({facts.error()}, kNothingWritten);
  if (!options.checks_size || spool.count() == 0) return facts;
  const Status fit = check_size(store, check.largest());
  if (!fit) return import_failure(file.name(), fit.error(), kNothingWritten);
  return facts;
}

Outcome<SourceFacts> read_source_directory(const std::string& directory, const SourceFiles& found,
                                           const ImportOptions& options, browse::Store& store,
                                           Spool& spool, std::ostream& err) {
  return DirectoryCheck{directory, found, options, store, spool}.run(err);
}

}  // namespace quorate::ctl::transfer
