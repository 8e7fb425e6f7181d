planned: Restore the wiki within an hour.
happened: The wiki was restored in a few seconds.
went_well: The backup restored without delay.
went_badly: Nobody knew where to find the contact list.
why: The contact list is stored only in the wiki.
